// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// withPeer runs three rounds of a contender of ours and a peer whose turns cost their fan-out, unless they fail.
func withPeer(ctx context.Context, fails func(turn, fanOut int) bool) (*Report, error) {
	r, turn := &Report{Bench: "sync", Date: "2026-01-02T00:00:00Z"}, 0
	ours := contender{r.row(keptWhole, ""), 1, func() (sample, error) { return sample{Rate: 1, CPU: 1}, nil }}
	theirs := peers{ctx: ctx, report: r}.enter(peer{row: r.row(powerName, ""), every: 1, fanOut: 80, round: func(fanOut int) (sample, error) {
		if turn++; fails(turn, fanOut) {
			return sample{}, errors.New("timeout\nand much more")
		}
		return sample{Rate: 1, CPU: float64(fanOut)}, nil
	}})
	err := turns([]contender{theirs, ours}, 3, Progress{})
	r.sum()
	ratios(r)
	return r, err
}

func TestAPeerThatFailsCostsItsOwnRowAtMost(t *testing.T) {
	for name, x := range map[string]struct {
		fails    func(turn, fanOut int) bool
		rounds   []float64
		lastNote string
	}{
		"under load": {func(turn, fanOut int) bool { return turn > 1 && fanOut > 20 }, []float64{20, 20}, "is repeated with 20 BMCs at a time"},
		"always":     {func(int, int) bool { return true }, nil, "is left out"},
		"later":      {func(turn, _ int) bool { return turn > 1 }, []float64{80}, "only its earlier rounds count"},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := withPeer(t.Context(), x.fails)
			require.NoError(t, err)
			assert.Len(t, r.find(keptWhole).rounds[figCPU], 3)
			assert.Equal(t, "ipmipower --stat failed (timeout), and "+x.lastNote+".", r.Notes[len(r.Notes)-1])
			if row := r.find(powerName); x.rounds == nil {
				assert.Nil(t, row)
				assert.Empty(t, r.Ratios)
			} else {
				assert.Equal(t, x.rounds, row.rounds[figCPU])
				assert.InDelta(t, x.rounds[0], r.Ratios[0].Median, 0)
			}
		})
	}
}

func TestAnInterruptionIsNoFailureOfAPeer(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	r, err := withPeer(ctx, func(int, int) bool { cancel(); return true })
	require.ErrorIs(t, err, context.Canceled)
	assert.Empty(t, r.Notes)
}

func TestIpmipowerWithTimeoutsIsOneShortLine(t *testing.T) {
	const rule = "\n----------------\n"
	out := rule + "127.1.0.[1-255],127.1.1.[0-9,12],127.1.19.7" + rule + " off" + rule + "127.1.2.[1-33]" + rule + " connection timeout\n"
	path := filepath.Join(t.TempDir(), "ipmipower")
	require.NoError(t, os.WriteFile(path, []byte("#!/bin/sh\necho '"+out+"'\nexit 1\n"), 0o700))
	_, err := ipmipower(t.Context(), path, 1, 300)
	assert.EqualError(t, err, `267 of 300 BMCs answered; exit status 1; it said "connection timeout"`)
}

func TestAMissingToolIsLeftOutWithItsPackage(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	r := &Report{}
	assert.Empty(t, peers{ctx: t.Context(), report: r}.ipmiTools([]string{"echo", "ipmipower"}, 10, 1))
	assert.Empty(t, r.Results)
	require.Len(t, r.Notes, 1)
	assert.Contains(t, r.Notes[0], "apt-get install freeipmi-tools")
}
