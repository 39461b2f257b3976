// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"
)

// openIntents is how many nodes, at most, have a power operation under way when their owner dies.
const openIntents = 64

// quietTime delays the polling of operations, so that it does not slow the first writes down. Hardly any ends sooner.
const quietTime = 2 * time.Second

// switching holds the power fields of a node in the API.
type switching struct {
	Power       string  `json:"power_state"`
	Target      *string `json:"target_power_state"`
	Reservation *string `json:"reservation"`
}

func (s *site) switching(i int, uuid string) (w switching, err error) {
	err = s.get(i, "/v1/nodes/"+uuid+"?fields=uuid,power_state,target_power_state,reservation", &w)
	return w, err
}

// begin switches nodes on or off through their owner, which dies before it can check them: the first power reading comes a
// second after the command. It returns those that were accepted.
func (s *site) begin(owner int, nodes []string) (open []string, err error) {
	var mu sync.Mutex
	targets := map[string]string{}
	for _, uuid := range nodes {
		w, err := s.switching(owner, uuid)
		if err != nil {
			return nil, err
		}
		targets[uuid] = "power on"
		if w.Power == "power on" {
			targets[uuid] = "power off"
		}
	}
	err = inParallel(16, len(nodes), func(i int) error {
		uuid := nodes[i]
		if err := s.order(owner, http.MethodPut, "/v1/nodes/"+uuid+"/states/power", fmt.Sprintf(`{"target":%q}`, targets[uuid])); err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		open = append(open, uuid)
		return nil
	})
	s.interrupted = append(s.interrupted, open...)
	return open, err
}

// ended notes when a node's operation has ended at its new owner.
func (s *site) ended(ctx context.Context, c *clock, survivors []int, k int, uuid string) {
	if pause(ctx, quietTime) != nil {
		return
	}
	for end := time.Now().Add(time.Minute); time.Now().Before(end) && ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
		if w, err := s.switching(survivors[k%len(survivors)], uuid); err == nil && w.Target == nil && w.Reservation == nil {
			c.note("ended")
			return
		}
	}
}
