// Each client calls NAME.DOMAIN, and prints its name with "served" or with its error. The argument is DOMAIN.
package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/smtp"
	"os"

	"github.com/stripe/stripe-go/v82"
)

func post(client *http.Client) func(string) error {
	return func(host string) error {
		response, err := client.PostForm("https://"+host, nil)
		if err == nil && response.StatusCode != http.StatusOK {
			return errors.New(response.Status)
		}
		return err
	}
}

func createCustomer(host string) error {
	backends := stripe.NewBackendsWithConfig(&stripe.BackendConfig{
		URL:               stripe.String("https://" + host),
		EnableTelemetry:   stripe.Bool(false),
		MaxNetworkRetries: stripe.Int64(0),
	})
	client := stripe.NewClient("sk_test_matrix", stripe.WithBackends(backends))
	_, err := client.V1Customers.Create(context.Background(), &stripe.CustomerCreateParams{Name: stripe.String("Ann")})
	return err
}

func mail(host string) error {
	login := smtp.PlainAuth("", "shop", "secret", host)
	return smtp.SendMail(host+":587", login, "shop@shop.test", []string{"ann@shop.test"}, []byte("Subject: Hello\r\n\r\nHello"))
}

func main() {
	for name, call := range map[string]func(string) error{
		"default":       post(http.DefaultClient),
		"own-transport": post(&http.Client{Transport: new(http.Transport)}),
		"stripe":        createCustomer,
		"smtp.mail":     mail,
	} {
		if err := call(name + "." + os.Args[1]); err != nil {
			fmt.Printf("%s %q\n", name, err)
		} else {
			fmt.Println(name, "served")
		}
	}
}
