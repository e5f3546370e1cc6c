// A Serf member with two requests: POST /events publishes its body, and GET /events lists what the member has delivered.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"log"
	"net/http"
	"net/netip"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hashicorp/serf/serf"
)

type event struct {
	Payload string           `json:"payload"`
	LTime   serf.LamportTime `json:"ltime"`
}

func main() {
	name := flag.String("name", "", "the member's name")
	api := flag.String("http", "", "HOST:PORT for clients")
	gossip := flag.String("gossip", "", "HOST:PORT for peers")
	peers := flag.String("peers", "", "the peers' gossip addresses, with commas between")
	data := flag.String("data", "", "the directory for Serf's snapshot")
	flag.Parse()

	received := make(chan serf.Event, 1024)
	address := netip.MustParseAddrPort(*gossip)
	config := serf.DefaultConfig()
	config.NodeName = *name
	config.EventCh = received
	config.SnapshotPath = filepath.Join(*data, "snapshot")
	config.MemberlistConfig.BindAddr = address.Addr().String()
	config.MemberlistConfig.BindPort = int(address.Port())
	member, err := serf.Create(config)
	if err != nil {
		log.Fatal(err)
	}
	// The first member to start finds no peer. The later ones join it.
	if _, err := member.Join(strings.Split(*peers, ","), false); err != nil {
		log.Print(err)
	}

	var mutex sync.Mutex
	delivered := []event{}
	go func() {
		for one := range received {
			if user, ok := one.(serf.UserEvent); ok {
				mutex.Lock()
				delivered = append(delivered, event{string(user.Payload), user.LTime})
				mutex.Unlock()
			}
		}
	}()

	http.HandleFunc("POST /events", func(response http.ResponseWriter, request *http.Request) {
		payload, err := io.ReadAll(request.Body)
		if err == nil {
			err = member.UserEvent("test", payload, false)
		}
		if err != nil {
			http.Error(response, err.Error(), http.StatusInternalServerError)
		}
	})
	http.HandleFunc("GET /events", func(response http.ResponseWriter, _ *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		json.NewEncoder(response).Encode(delivered)
	})
	log.Fatal(http.ListenAndServe(*api, nil))
}
