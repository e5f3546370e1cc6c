module clients

go 1.27

require github.com/stripe/stripe-go/v82 v82.5.1
