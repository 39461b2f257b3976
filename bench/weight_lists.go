// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"io"
	"net/http"
)

// Turns are short and many, because the speed of a shared host changes within a second.
const (
	listTurns    = 15 // for each round of the bench
	listsPerTurn = 20
	sortedList   = "/v1/nodes?limit=1000&sort_key=name&sort_dir=desc"
)

// measureLists lets the filled fleets answer a sorted list in turns.
func measureLists(ctx context.Context, cfg WeightConfig, fleets []*fleet) error {
	cfg.say("sorted lists")
	for turn := range 1 + listTurns*cfg.Rounds {
		for _, f := range fleets {
			used, err := f.at.list(ctx, sortedList, listsPerTurn)
			if err != nil {
				return fmt.Errorf("%s: %w", f.name, err)
			}
			if turn > 0 { // the first builds the index
				f.work.add(figListCPU, used.CPU*1e6/listsPerTurn)
			}
		}
	}
	return nil
}

// list gets a path count times, one request at a time.
func (h *helper) list(ctx context.Context, path string, count int) (usage, error) {
	a, err := h.ask(request{Do: "url"})
	if err != nil {
		return usage{}, err
	}
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, a.Text+path, nil)
	if err != nil {
		return usage{}, err
	}
	q.Header.Set("X-OpenStack-Ironic-API-Version", "1.89")
	return h.during(func() error { return inParallel(1, count, func(int) error { return discardAnswer(q) }) })
}

var uncompressed = &http.Transport{DisableCompression: true}

func discardAnswer(q *http.Request) error {
	answer, err := uncompressed.RoundTrip(q)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: %s", q.URL.RequestURI(), answer.Status)
	}
	_, err = io.Copy(io.Discard, answer.Body)
	return err
}
