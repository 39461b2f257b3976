// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"fmt"
	"iter"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// askIfMatch sends a request with If-Match, and returns the status and ETag of the answer.
func askIfMatch(t *testing.T, c *Conductor, method, path, body, tag string) (int, string) {
	q, err := http.NewRequest(method, c.APIURL()+path, strings.NewReader(body))
	if err != nil {
		t.Error(err)
		return 0, ""
	}
	q.Header.Set("X-OpenStack-Ironic-API-Version", "1.80")
	q.Header.Set("If-Match", tag)
	r, err := http.DefaultClient.Do(q)
	if err != nil {
		t.Error(err)
		return 0, ""
	}
	defer r.Body.Close()
	return r.StatusCode, r.Header.Get("ETag")
}

// Writers with one ETag race through three conductors; most pass the API's early check.
func TestIfMatchHasOneWinnerAcrossConductors(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	cs := three(t)
	const nodeID = "00000000-0000-4000-8000-000000000001"
	ask(t, cs[0], "POST", "/v1/nodes", `{"driver":"fake-hardware","uuid":"`+nodeID+`"}`)
	race := func(round int, path, method, below, body string) {
		var tag string
		testwait.Until(t, "an ETag of "+path, func() bool { _, tag = askIfMatch(t, cs[0], "GET", path, "", "*"); return tag != "" })
		var wg sync.WaitGroup
		statuses := make([]int, 9)
		for i := range statuses {
			wg.Go(func() {
				method, path, body := method, path, body
				if i%2 == 0 {
					method, body = "PATCH", `[{"op":"add","path":"/extra/k","value":"#"}]`
				} else {
					path += below
				}
				statuses[i], _ = askIfMatch(t, cs[i%3], method, path, strings.ReplaceAll(body, "#", fmt.Sprint(round, i)), tag)
			})
		}
		wg.Wait()
		count := map[int]int{}
		for _, status := range statuses {
			count[status]++
		}
		won := count[200] + count[202] + count[204]
		if won > 1 || won+count[503] == 0 || won+count[412]+count[404]+count[503] != len(statuses) {
			t.Errorf("%s: %v, wanted one winner", path, statuses)
		}
	}
	for round := range 8 {
		id := fmt.Sprintf("00000000-0000-4000-8000-1%011d", round)
		ask(t, cs[0], "POST", "/v1/chassis", `{"uuid":"`+id+`"}`)
		ask(t, cs[0], "POST", "/v1/portgroups", `{"uuid":"`+id+`","node_uuid":"`+nodeID+`"}`)
		race(round, "/v1/nodes/"+nodeID, "PUT", "/maintenance", `{"reason":"#"}`)
		race(round, "/v1/chassis/"+id, "DELETE", "", "")
		race(round, "/v1/portgroups/"+id, "DELETE", "", "")
	}
}

func TestAWatchResumesOnAnotherConductor(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		cs := three(t)
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		defer cancel()
		transport := &http.Transport{DialContext: dialer(t)}
		defer transport.CloseIdleConnections()
		behind := cs[2] // a load balancer
		balanced := balancer(func(q *http.Request) (*http.Response, error) {
			q = q.Clone(q.Context())
			q.URL.Host = strings.TrimPrefix(behind.APIURL(), "http://")
			return transport.RoundTrip(q)
		})
		next, end := iter.Pull2(client.New(cs[2].APIURL(), client.WithHTTPClient(&http.Client{Transport: balanced})).Watch(ctx, client.WatchQuery{}))
		defer end()
		m, err, _ := next()
		placement := m.Placement
		for i := range 6 {
			if i == 3 {
				stop(t, cs[2])
				behind = cs[1]
			}
			ask(t, cs[0], "POST", "/v1/nodes", fmt.Sprintf(`{"driver":"fake-hardware","name":"n%d"}`, i))
		}
		names := ""
		for err == nil && (!strings.HasSuffix(names, "n5") || m.Placement == placement) {
			m, err, _ = next()
			for _, c := range m.Changes {
				names += fmt.Sprint(c.Fields["name"])
			}
		}
		if err != nil || names != "n0n1n2n3n4n5" {
			t.Errorf("saw %s, then %v", names, err)
		}
	})
}

type balancer func(*http.Request) (*http.Response, error)

func (b balancer) RoundTrip(q *http.Request) (*http.Response, error) { return b(q) }
