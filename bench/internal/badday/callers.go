// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package badday

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// caller is a client with an address of its own.
type caller struct {
	site *site
	http *http.Client
}

// The addresses of the callers.
const (
	scriptHost = "127.0.0.2"
	personHost = "127.0.0.3"
)

func (s *site) caller(host string) caller {
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(host)}}
	return caller{s, &http.Client{Transport: &http.Transport{DialContext: dialer.DialContext, MaxIdleConnsPerHost: s.Clients}}}
}

// order is a request for one machine.
type order struct{ method, path, body string }

func (s *site) enroll(i int) order {
	n := s.nodes[i]
	body, _ := json.Marshal(map[string]any{"name": n.Name, "driver": n.Driver, "driver_info": n.DriverInfo}) // of plain values
	return order{http.MethodPost, "/v1/nodes", string(body)}
}

// setState returns the orders that ask for a power or provision state.
func (s *site) setState(kind, target string) func(i int) order {
	return func(i int) order {
		return order{http.MethodPut, "/v1/nodes/" + s.nodes[i].Name + "/states/" + kind, `{"target":"` + target + `"}`}
	}
}

const longestBackOff = 8 * time.Second

// insist repeats an order until it is accepted or ctx ends, with growing pauses and at least Retry-After. via chooses the conductor. It returns an error only
// for a refusal that will not pass.
func (c caller) insist(ctx context.Context, via int, o order) error {
	for backOff := time.Second; ; backOff = min(2*backOff, longestBackOff) {
		status, pause, text := c.send(ctx, via, o)
		createdByEarlierTry := status == http.StatusConflict && o.method == http.MethodPost
		if status/100 == 2 || createdByEarlierTry {
			return nil
		}
		if status/100 == 4 && status != http.StatusConflict {
			return fmt.Errorf("%s %s: %d %s", o.method, o.path, status, text)
		}
		if !ctxtime.Sleep(ctx, max(pause, backOff/2+rand.N(backOff))) {
			return nil
		}
	}
}

// send returns the status 0 if there is no answer.
func (c caller) send(ctx context.Context, via int, o order) (status int, retryAfter time.Duration, text string) {
	q, err := http.NewRequestWithContext(ctx, o.method, "http://"+c.site.api(via)+o.path, strings.NewReader(o.body))
	if err != nil {
		return http.StatusBadRequest, 0, err.Error()
	}
	q.Header.Set("X-OpenStack-Ironic-API-Version", "1.80")
	q.Header.Set("Content-Type", "application/json")
	r, err := c.http.Do(q)
	if err != nil {
		return 0, 0, err.Error()
	}
	defer r.Body.Close()
	body, _ := io.ReadAll(r.Body)                           // it only explains the status
	seconds, _ := strconv.Atoi(r.Header.Get("Retry-After")) // 0 without one
	return r.StatusCode, time.Duration(seconds) * time.Second, string(body)
}

// script is a caller that sends an order for each of many machines.
type script struct {
	caller
	cancel  context.CancelCauseFunc
	ctx     context.Context
	clients sync.WaitGroup
}

// startScript sends the orders for the first machines, with that many under way at a time. Its clients begin within rampUp.
func (s *site) startScript(ctx context.Context, machines, clients int, rampUp time.Duration, orderFor func(i int) order) *script {
	sc := &script{caller: s.caller(scriptHost)}
	sc.ctx, sc.cancel = context.WithCancelCause(ctx)
	var next atomic.Int64
	for client := range clients {
		sc.clients.Go(func() {
			ctxtime.Sleep(sc.ctx, rampUp*time.Duration(client)/time.Duration(clients))
			for sc.ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= machines {
					return
				}
				if err := sc.insist(sc.ctx, i, orderFor(i)); err != nil {
					sc.cancel(err)
				}
			}
		})
	}
	return sc
}

// wait returns when all orders are accepted, or with the reason why they are not.
func (sc *script) wait() error {
	sc.clients.Wait()
	sc.http.CloseIdleConnections()
	return context.Cause(sc.ctx)
}

func (sc *script) stop() {
	sc.cancel(nil)
	_ = sc.wait() // it has been cancelled
}

// forAll sends an order for each of the first machines, gently, and waits until all are accepted.
func (s *site) forAll(ctx context.Context, machines int, orderFor func(i int) order) error {
	const clients = 32
	ctx, cancel := context.WithTimeout(ctx, prepareTime)
	defer cancel()
	sc := s.startScript(ctx, machines, clients, 0, orderFor)
	defer sc.stop()
	return sc.wait()
}

// powerOff has the person switch a machine off, and returns the time until that has reached the BMC, or ctx has ended.
func (s *site) powerOff(ctx context.Context, machine int) (time.Duration, error) {
	person, began := s.caller(personHost), time.Now()
	defer person.http.CloseIdleConnections()
	if err := person.insist(ctx, machine, s.setState("power", "power off")(machine)); err != nil {
		return 0, err
	}
	for {
		if at := s.switchedAt[machine].Load(); at != nil {
			return at.Sub(began), nil
		}
		if !ctxtime.Sleep(ctx, 50*time.Millisecond) {
			return time.Since(began), nil
		}
	}
}
