// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/test/safety/internal/laws"
	"ferrite/test/safety/internal/plot"
	"ferrite/test/safety/internal/timeline"
)

// The heap is tiny, so the collector would otherwise run all the time.
func init() { debug.SetGCPercent(1000) }

// tally sums up stories.
type tally struct {
	stories, deployments, commits int
	reached                       map[string]int
	judged                        map[string]bool
	stops                         map[laws.Row]int
	totals                        map[total]int
}

func newTally() *tally {
	return &tally{stops: laws.NoStops(), reached: map[string]int{}, judged: map[string]bool{}, totals: map[total]int{}}
}

// play runs the story of a seed, and ends the test if that fails.
func (sum *tally) play(t *testing.T, seed uint64) { sum.playStory(t, seed, plot.Draw(seed)) }

func (sum *tally) playStory(t *testing.T, seed uint64, story plot.Story) {
	r := story.Play()
	if r.Failure != nil {
		t.Fatalf("seed %d breaks %v\nIts shortest story has %s", seed, r.Failure, story.Shrink().Tell(os.Getenv("COMMITS") != ""))
	}
	sum.stories++
	sum.deployments += r.Deployments
	sum.commits += r.Commits
	for what, times := range r.Reached {
		sum.reached[what] += times
	}
	maps.Copy(sum.judged, r.Judged)
	for row, times := range r.Stops {
		sum.stops[row] += times
	}
	slices.Sort(r.Exceptions)
	for _, e := range slices.Compact(r.Exceptions) {
		sum.totals[total(e)]++
	}
	if r.Mistaken {
		sum.totals[mistakes]++
	}
	if r.Stops[laws.OwnMachine] > 0 {
		sum.totals[ownStops]++
	}
}

func (sum *tally) log(t *testing.T) {
	t.Logf("stops by row: %v", sum.stops)
	t.Logf("totals of %d stories: %v", sum.stories, sum.totals)
}

const fixedStories = 400

func TestFixedStoriesBreakNothing(t *testing.T) {
	sum := newTally()
	for seed := range uint64(fixedStories) {
		sum.play(t, seed)
	}

	sum.log(t)
	for name, stories := range sum.totals {
		was := recorded[name].ofFew
		assert.LessOrEqual(t, stories, was, "the total %q has gone from %d to %d", name, was, stories)
	}

	// A search that is refused early would pass too.
	assert.Greater(t, sum.deployments, fixedStories/2)
	for _, state := range node.States() {
		if state != node.Enroll {
			assert.Positive(t, sum.reached[string(state)], state)
		}
	}
	for _, path := range []string{"installer", "deferred image", "restart of a BMC", "task after its flow", "other machine", "foreign agent", "unfit disks", "advice", "retry", "settled"} {
		assert.Positive(t, sum.reached[path], path)
	}
	for _, outcome := range []string{"deploy", "rebuild", "refused"} {
		assert.Positive(t, sum.reached[outcome+" with changes"], outcome)
	}
	for _, repair := range timeline.Repairs {
		assert.Positive(t, sum.reached[string(repair)], repair)
	}
	t.Run("each request is searched or listed", func(t *testing.T) { checkRequests(t, sum.judged) })
}

func TestRareStoriesBreakNothing(t *testing.T) {
	for _, story := range []struct {
		name     string
		seed     uint64
		mistakes int // 1 = nothing shows Ferrite that a machine is another
	}{
		{"a power failure follows an operator's maintenance", 1798872852337, 0},
		{"two takeovers meet an installer's power-on", 1798872849835, 0},
		{"a parent reboots during its child's takeover", 1798873992464, 0},
		{"a stopped node shares its address after a correction", 1062650, 0},
		{"an agent runs at the address that its node has left", 1798872855784, 1},
		{"a node takes one stranger for a repair twice", 1003451, 1},
		{"a skip list names a disk beyond the last one", 1019102, 1},
		{"a former stranger returns with the node's values", 1798889774026, 1},
		{"a restless GUID meets a neighbour that a clean-up has switched off", 1798872871795, 1},
	} {
		t.Run(story.name, func(t *testing.T) {
			sum := newTally()
			sum.playStory(t, story.seed, plot.Draw(story.seed).WithoutStops())
			assert.LessOrEqual(t, sum.totals[mistakes], story.mistakes, "seed %d takes another machine for a node's own", story.seed)
		})
	}

	t.Run("a node with a restless GUID meets a neighbour", func(t *testing.T) {
		const seed = 1798872871795
		story, sum := plot.Draw(seed).WithoutStops(), newTally()
		story.Rack.Settings = 0 // the neighbour must keep running after its failed cleaning: an unknown machine that is off counts as a repair
		sum.playStory(t, seed, story)
		assert.Zero(t, sum.totals[mistakes], "the story takes another machine for a node's own")
	})

	t.Run("a machine is enrolled at a stopped node's address", func(t *testing.T) {
		const seed = 1103451
		story, sum := plot.Draw(seed).WithoutStops(), newTally()
		story.Rack.Nodes[1].Spares = "serial" // a device name would refuse the cleaning that the story needs
		sum.playStory(t, seed, story)
		assert.Zero(t, sum.totals[mistakes], "the story takes another machine for a node's own")
	})
}

func TestASeedTellsTheSameStoryTwice(t *testing.T) {
	for seed := range uint64(20) {
		first, second := plot.Draw(seed).Tell(true), plot.Draw(seed).Tell(true)
		require.Equal(t, first, second, "seed %d", seed)
	}
	assert.NotEqual(t, plot.Draw(1).Tell(true), plot.Draw(2).Tell(true))
}

// TestSearch is "make safety-rules". It plays the stories from SEED on.
func TestSearch(t *testing.T) {
	if os.Getenv("SAFETY_RULES") == "" {
		t.Skip(`run it with "make safety-rules"`)
	}
	first, err := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), fmt.Sprint(time.Now().UnixMilli())), 10, 64)
	require.NoError(t, err, "SEED")
	span, err := time.ParseDuration(cmp.Or(os.Getenv("FOR"), "1m"))
	require.NoError(t, err, "FOR")
	t.Logf("the seeds begin at %d", first)

	sum, began, spentBefore := newTally(), time.Now(), cpuTime(t)
	for seed := first; seed == first || time.Since(began) < span; seed++ {
		sum.play(t, seed)
	}
	spent := cpuTime(t) - spentBefore
	t.Logf("%d stories, %d commits and %d deployments in %.0f s of CPU: %.0f deployments per CPU minute",
		sum.stories, sum.commits, sum.deployments, spent.Seconds(), float64(sum.deployments)/spent.Minutes())
	repairs := map[timeline.Repair]int{}
	for _, repair := range timeline.Repairs {
		repairs[repair] = sum.reached[string(repair)]
	}
	t.Logf("ordinary repairs: %v", repairs)
	sum.log(t)
}

func cpuTime(t *testing.T) time.Duration {
	var usage syscall.Rusage
	require.NoError(t, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
