// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	apiclient "ferrite/client"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// losingProxy passes each request to a random conductor, and loses a tenth of the answers.
type losingProxy struct {
	url                     string
	answers, lost, replayed atomic.Int64
}

func newLosingProxy(e *ensemble) *losingProxy {
	p := &losingProxy{}
	var hosts []string
	for _, s := range e.all {
		hosts = append(hosts, strings.TrimPrefix(s.api, "http://"))
	}

	server := httptest.NewServer(&httputil.ReverseProxy{
		Transport: e.http.Transport,
		Rewrite:   func(q *httputil.ProxyRequest) { q.Out.URL.Scheme, q.Out.URL.Host = "http", hosts[rand.N(len(hosts))] },
		ModifyResponse: func(r *http.Response) error {
			if r.Header.Get("Ferrite-Idempotency") == "replayed" {
				p.replayed.Add(1)
			}
			if p.answers.Add(1)%10 != 0 {
				return nil
			}
			p.lost.Add(1)
			return errors.New("lost")
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			if rand.N(2) == 0 {
				panic(http.ErrAbortHandler) // closes the connection
			}
			w.WriteHeader(http.StatusGatewayTimeout)
		},
	})
	e.t.Cleanup(server.Close)
	p.url = server.URL
	return p
}

// askForThree asks for a reboot of a machine, an allocation and a job, and insists on each as a script would.
func askForThree(t *testing.T, api *apiclient.Client, name string) {
	t.Helper()
	ctx := t.Context()
	job := apiclient.JobRequest{Selector: "idle", Verb: "maintenance", Target: "off"}
	for kind, request := range map[string]func(*apiclient.Client) error{
		"reboot": func(c *apiclient.Client) error { return c.SetPower(ctx, name, node.Rebooting, 0) },
		"job":    func(c *apiclient.Client) error { _, err := c.CreateJob(ctx, job); return err },
		"allocation": func(c *apiclient.Client) error {
			_, err := c.CreateAllocation(ctx, apiclient.Allocation{ResourceClass: name})
			return err
		},
	} {
		var err error
		testwait.Poll(2*patience, func() bool {
			err = request(api.IdempotencyKey(kind + " " + name))
			isLimited := apiclient.RetryOf(err) == "later"
			return !isLimited && apiclient.Status(err) != http.StatusServiceUnavailable // the client must cover losses
		})
		assert.NoError(t, err, "%s for %s", kind, name)
	}
}

// TestClusterRepeatsHaveNoSecondEffect reboots each machine once, so that a second reboot shows in its BMC's log (R6).
func TestClusterRepeatsHaveNoSecondEffect(t *testing.T) {
	slow.Test(t, "it kills conductors for most of a minute")
	const machines, pace = 200, 200 * time.Millisecond
	e, bmcs := newEnsemble(t, 3), newFarm(t, machines)
	name := func(i int) string { return fmt.Sprint("m", i) }
	e.must(http.StatusCreated, "POST", "/v1/nodes", map[string]any{"name": "idle", "driver": "fake-hardware"})
	for i := range machines {
		body := map[string]any{"name": name(i), "driver": "ipmi", "driver_info": bmcs.driverInfo(i)}
		e.must(http.StatusCreated, "POST", "/v1/nodes", body)
		e.must(http.StatusAccepted, "PUT", "/v1/nodes/"+name(i)+"/states/power", map[string]any{"target": "power on"})
	}
	for i := range machines {
		e.await(name(i), power("power on"))
	}

	proxy := newLosingProxy(e)
	api := apiclient.New(proxy.url)
	defer api.Close()
	require.True(t, api.HonorsKeys(t.Context()))

	var users sync.WaitGroup
	defer users.Wait()
	for i := range machines {
		users.Go(func() {
			if ctxtime.Sleep(t.Context(), time.Duration(i)*pace) {
				askForThree(t, api, name(i))
			}
		})
	}

	busy, cancel := context.WithTimeout(t.Context(), machines*pace)
	defer cancel()
	kills := 0
	for ; ctxtime.Sleep(busy, 3*time.Second); kills++ {
		victim := e.leader()
		if kills%2 == 1 {
			victim = e.others(victim)[0]
		}
		victim.p.kill()
		ctxtime.Sleep(busy, time.Duration(1+3*(kills%3))*time.Second) // a restart, or a takeover
		e.startAll()
	}
	users.Wait()

	whole := 0
	for i := range machines {
		n := e.await(name(i), map[string]any{"target_power_state": nil, "reservation": nil})
		log := strings.Join(bmcs.commands(i), ", ")
		cuts := strings.Count(log, "power on, power off")
		assert.LessOrEqual(t, cuts, 1, "%s: %s", name(i), log)
		if n["last_error"] == nil { // S12: an interrupted reboot may fail
			assert.NotZero(t, cuts, "%s: %s", name(i), log)
			whole++
		}
	}

	jobs, _ := e.must(http.StatusOK, "GET", "/v1/x/bulk?limit=1000", nil)["jobs"].([]any)
	allocations, _ := e.must(http.StatusOK, "GET", "/v1/allocations", nil)["allocations"].([]any)
	assert.Equal(t, []int{machines, machines}, []int{len(jobs), len(allocations)}, "jobs and allocations")
	assert.Positive(t, proxy.replayed.Load())
	t.Logf("%d kills, %d of %d answers lost, %d replayed, %d of %d reboots without an error",
		kills, proxy.lost.Load(), proxy.answers.Load(), proxy.replayed.Load(), whole, machines)
}
