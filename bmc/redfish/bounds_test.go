// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"compress/gzip"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"ferrite/bmc"
	"ferrite/node"
)

// broken serves a service root, and everything else by h.
func broken(h http.HandlerFunc) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/redfish/v1/{$}", constant(`{}`))
	mux.Handle("/", h)
	return mux
}

func constant(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, body) }
}

func nodeAt(url string) *node.Node {
	return &node.Node{DriverInfo: map[string]any{"redfish_address": url, "redfish_verify_ca": false}}
}

const oneSystem = `{"Members":[{"@odata.id":"/s"}],"PowerState":"Off"}`

func TestAnswersAreBounded(t *testing.T) {
	endless := func(head, piece string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			c, _, _ := http.NewResponseController(w).Hijack()
			defer c.Close()
			for _, err := io.WriteString(c, head); err == nil; {
				_, err = io.WriteString(c, strings.Repeat(piece, 1000))
			}
		}
	}
	r := newRig(t, "dell")
	healthy := r.handle()
	for _, row := range []struct {
		want string
		h    http.HandlerFunc
	}{
		{"bytes of headers", endless("HTTP/1.1 200 OK\r\n", "A: b\r\n")},
		{"at most 1048576 bytes", endless("HTTP/1.1 200 OK\r\nContent-Length: 1073741824\r\n\r\n", "x")},
		{"at most 1048576 bytes", endless("HTTP/1.1 200 OK\r\n\r\n", "xxxxxxxx")},
		{"at most 1048576 bytes", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Encoding", "gzip")
			z, _ := gzip.NewWriterLevel(w, gzip.BestSpeed)
			z.Write(make([]byte, 2<<20))
			z.Close()
		}},
		{"at most 64 levels", constant(`{"a":` + strings.Repeat("[", 100_000))},
		{"not a JSON object", constant("<html>")},
		{"do not end", constant(`{"Members@odata.nextLink":"/again"}`)},
		{"do not end", func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintf(w, `{"Members@odata.nextLink":"%sx"}`, r.URL.Path)
		}},
		{"more than 4096 members", constant(`{"Members":[` + strings.Repeat(`{"@odata.id":"/s"},`, 4097) + `{}]}`)},
		{"returned code 302", func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/loop", http.StatusFound) }},
		{"System count is not exactly one. Set redfish_system_id to one of [/a, /b]", constant(`{"Boot":{},"Members":[{"@odata.id":"/a"},{"@odata.id":"/b"}]}`)},
		{`wanted On or Off, found "Reset"`, constant(strings.Replace(oneSystem, "Off", "Reset", 1))},
	} {
		s := httptest.NewServer(broken(row.h))
		says(t, poll(must(r.Prepare(nodeAt(s.URL)))).err, row.want)
		equal(t, "another node", poll(healthy), off)
		t.Cleanup(s.Close) // a reused port would look like the same BMC
	}
}

func TestHostsInAnswersAreIgnored(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("another host got %s", r.URL) }))
	defer other.Close()
	s := httptest.NewServer(broken(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, other.URL+"/s", http.StatusTemporaryRedirect)
			return
		}
		fmt.Fprintf(w, `{"Members":[{"@odata.id":"%s/moved"}],"Actions":{"#ComputerSystem.Reset":{"target":"%[1]s/moved"}}}`, other.URL)
	}))
	defer s.Close()
	ok(t, newDriver(t).SetPower(t.Context(), nodeAt(s.URL), bmc.On, permit))
}

func TestOldBMCWithAHostName(t *testing.T) {
	s := httptest.NewUnstartedServer(broken(constant(oneSystem)))
	s.TLS = &tls.Config{MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{tls.TLS_RSA_WITH_AES_256_CBC_SHA}}
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	defer s.Close()
	h := must(newDriver(t).Prepare(nodeAt(strings.Replace(s.URL, "127.0.0.1", "localhost", 1))))
	equal(t, "reading", poll(h), off)
	equal(t, "address", h.(bmc.Named).Address().String(), "127.0.0.1")
}
