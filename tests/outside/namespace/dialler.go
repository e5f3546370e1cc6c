// A server without an adapter, which dials the addresses that it is asked for.
package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
)

var held []net.Conn

func main() {
	// Sends the text, closes its half, and responds with the reply or the error.
	http.HandleFunc("/dial", func(w http.ResponseWriter, r *http.Request) {
		connection, err := net.Dial("tcp", r.FormValue("to"))
		if err != nil {
			fmt.Fprint(w, err)
			return
		}
		if r.FormValue("text") == "hold" {
			held = append(held, connection)
			return
		}
		defer connection.Close()
		fmt.Fprint(connection, r.FormValue("text"))
		connection.(*net.TCPConn).CloseWrite()
		if _, err := io.Copy(w, connection); err != nil {
			fmt.Fprint(w, err)
		}
	})
	http.HandleFunc("/self", func(w http.ResponseWriter, r *http.Request) {
		directory, _ := os.Getwd()
		fmt.Fprint(w, os.Getpid(), os.Getuid(), " ", directory)
	})
	panic(http.ListenAndServe(":"+os.Args[1], nil))
}
