// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// balance starts a balancer in front of conductors, and returns its host and port.
func balance(t *testing.T, conductors ...http.HandlerFunc) string {
	serve := func(handler http.Handler) string {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		return server.Listener.Addr().String()
	}
	var hosts []string
	for _, conductor := range conductors {
		hosts = append(hosts, serve(conductor))
	}
	return serve(newBalancer(hosts))
}

// send returns the status and the text of an answer.
func send(t *testing.T, method, host, body string) string {
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+host+"/v1/nodes", strings.NewReader(body))
	require.NoError(t, err)
	answer, err := (&http.Client{Timeout: 2 * handover}).Do(request)
	require.NoError(t, err)
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	return fmt.Sprint(answer.StatusCode, " ", string(text))
}

// echo answers with the request's host and body.
func echo(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	fmt.Fprintf(w, "%s %s", r.Host, body)
}

func TestTheBalancerLeavesAFrozenConductor(t *testing.T) {
	frozen := func(_ http.ResponseWriter, _ *http.Request) { <-t.Context().Done() }
	host := balance(t, frozen, echo)
	assert.Equal(t, "200 "+host+" new", send(t, http.MethodPost, host, "new"))
}

func TestTheBalancerRepeatsNoChangeThatMayBeDone(t *testing.T) {
	dying := func(_ http.ResponseWriter, _ *http.Request) { panic(http.ErrAbortHandler) }
	assert.Contains(t, send(t, http.MethodPost, balance(t, dying, echo), "new"), "502 the change may have been made")

	host := balance(t, dying, echo)
	assert.Equal(t, "200 "+host+" ", send(t, http.MethodGet, host, ""))
}

func TestTheBalancerKeepsNoEndlessRequest(t *testing.T) {
	body := io.LimitReader(rand.NewChaCha8([32]byte{}), maxRequest+1)
	answer := httptest.NewRecorder()
	newBalancer([]string{balance(t, echo)}).ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/v1/nodes", body))
	assert.Equal(t, http.StatusRequestEntityTooLarge, answer.Code)
}

func TestTheBalancerWaitsOutATakeover(t *testing.T) {
	refuseTwice := func(header string) http.HandlerFunc {
		var tries atomic.Int32
		return func(w http.ResponseWriter, r *http.Request) {
			if tries.Add(1) > 2 {
				echo(w, r)
				return
			}
			w.Header().Set(header, "1")
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}
	host := balance(t, refuseTwice("Ferrite-Unchanged"))
	assert.Equal(t, "200 "+host+" new", send(t, http.MethodPost, host, "new"))

	host = balance(t, refuseTwice("Ferrite-Outcome-Unknown"))
	assert.Equal(t, "503 ", send(t, http.MethodPost, host, "new"))
}
