// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/test/safety/internal/laws"
	"ferrite/test/safety/internal/timeline"
)

const (
	// restWithin is how long the longest flow may take to end, with each of its timeouts and repetitions.
	restWithin = 5 * time.Minute

	// writeWait is how long a power-off waits for a firmware write that is only scheduled (P12). No setting shortens it.
	writeWait = 10 * time.Minute

	restPause = 2 * time.Second
)

// awaitRest looks at each machine until it obeys H6 or its time is over, and adds that look to its timeline.
// It returns the machines whose nodes could never be read.
func awaitRest(log *timeline.Log, machines int, look func(machine int) (timeline.End, error)) (unread []int) {
	begun := time.Now()
	ends := map[int]timeline.End{}
	putOff := map[int]bool{}

	isDone := func(i int) bool {
		waited := time.Since(begun)
		if end, err := look(i); err == nil {
			ends[i] = end
			putOff[i] = putOff[i] || end.PutOff
			if rests(log, i, end) {
				log.Add(i, end)
				return true
			}
		}

		limit := restWithin
		if putOff[i] {
			limit += writeWait
		}
		if waited < limit {
			return false
		}

		if end, read := ends[i]; read {
			log.Add(i, end)
		} else {
			unread = append(unread, i)
		}
		return true
	}

	open := make([]int, machines)
	for i := range open {
		open[i] = i
	}
	for {
		open = slices.DeleteFunc(open, isDone)
		if len(open) == 0 {
			return unread
		}
		time.Sleep(restPause)
	}
}

// rests reports whether a look, taken as the last one, obeys H6 and H8.
func rests(log *timeline.Log, machine int, end timeline.End) bool {
	now := log.Now()
	entries := append(log.Of(machine), timeline.Entry{At: now, Event: end})

	return !slices.ContainsFunc(laws.Judge(machine, entries), func(b laws.Breach) bool {
		return (b.Law == laws.Rest || b.Law == laws.KeptOff) && b.At == now && b.Exception == ""
	})
}

func TestOnlyAWaitForFirmwareGetsMoreTimeToRest(t *testing.T) { // H6, P12
	const never = time.Hour
	cases := map[string]struct {
		putOff  bool
		restsAt time.Duration
		breaks  bool
	}{
		"a flow ends in time":               {restsAt: 4 * time.Minute},
		"a flow ends late":                  {restsAt: 6 * time.Minute, breaks: true},
		"a flow ends after the wait":        {putOff: true, restsAt: 11 * time.Minute},
		"a flow stays busy after that wait": {putOff: true, restsAt: never, breaks: true},
	}

	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := timeline.New(2)
				begun := time.Now()
				look := func(machine int) (timeline.End, error) {
					isNeighbour := machine == 1 // it waits for firmware throughout, which gives no other node time
					if !isNeighbour && time.Since(begun) >= c.restsAt {
						return timeline.End{Record: timeline.Record{State: "clean failed", Power: "power off"}}, nil
					}
					waits := isNeighbour || c.putOff && time.Since(begun) < writeWait
					return timeline.End{Record: timeline.Record{State: "clean wait"}, PutOff: waits}, nil
				}

				assert.Empty(t, awaitRest(log, 2, look))

				assert.Equal(t, c.breaks, len(laws.Judge(0, log.Of(0))) > 0)
				assert.NotEmpty(t, laws.Judge(1, log.Of(1)), "a wait without an end breaks H6")
			})
		})
	}
}

func TestAnUnreadableNodeIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		look := func(int) (timeline.End, error) { return timeline.End{}, errors.New("no answer") }

		assert.Equal(t, []int{0}, awaitRest(timeline.New(1), 1, look))
	})
}
