// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// hot is a running machine in use whose power-offs are counted.
type hot struct{ *replay }

func newHot(t *testing.T) hot {
	r := installed(t, node.Active)
	r.env.Policy.InstallerTimeout = time.Hour
	r.n.PowerState = node.PowerOn
	return hot{r}
}

// end finishes the operation that runs, if any.
func (h hot) end(already bool) {
	for h.n.Intent != nil {
		h.send(node.Done{Op: h.n.Intent.ID, Count: h.n.Intent.Count, Already: already})
	}
}

// goesOff lets the machine run for a while, and then be found off.
func (h hot) goesOff(after time.Duration) {
	h.send(node.SyncSample{Rev: h.n.Rev, State: node.PowerOn})
	h.env.Now = h.env.Now.Add(after)
	h.send(node.SyncSample{Rev: h.n.Rev, State: node.PowerOff, Watched: true})
	h.end(false)
}

func TestTheThirdPowerOffWithinAnHourIsNotReversed(t *testing.T) { // P14
	h := newHot(t)
	for range 5 {
		h.goesOff(31 * time.Minute)
		require.Equal(t, node.PowerOn, h.n.PowerState)
	}

	h.send(node.SyncSample{Rev: h.n.Rev, State: node.PowerOff, Watched: true, NewlyOff: true})
	require.Equal(t, node.PowerOn, h.n.PowerState, "one reading proves nothing")
	require.Nil(t, h.n.Intent)

	third := node.SyncSample{Rev: h.n.Rev, State: node.PowerOff, Watched: true}
	d, err := Step(h.env, h.n, third)
	require.NoError(t, err)
	require.True(t, d.Notices[0].PowerUpdate, "Nova hears of it")

	h.send(third)
	require.True(t, h.n.SelfOffs().LeftOff())
	require.False(t, h.n.StayedOff(), "the return from a power cut does not start it")
	_, expires := NeedsMatch(&h.env.Policy, h.n, "")
	require.False(t, expires, "time does not end that")

	h.send(node.SetPower{Target: node.Rebooting})
	h.end(false)
	require.False(t, h.n.SelfOffs().LeftOff())
	h.goesOff(time.Minute)
	require.True(t, h.n.SelfOffs().LeftOff(), "a reboot keeps the count")

	h.send(node.SetPower{Target: node.PowerOn})
	h.end(false)
	require.Empty(t, h.n.SelfOffs())
}

func TestARestoreLeavesOffAMachineThatKeptSwitchingItselfOff(t *testing.T) { // P14, P15
	h := newHot(t)
	for range node.SelfOffLimit {
		h.goesOff(time.Minute)
	}
	h.send(node.KeepOff{Reason: "work on the power"})
	h.end(true)

	h.send(node.RestorePower{})
	require.Nil(t, h.n.Intent)
	require.Contains(t, h.n.LastError, "kept switching itself off")
	require.True(t, h.n.SelfOffs().LeftOff(), "its problem stays")
}

func TestAReversedPowerOffIsForgottenAfterADay(t *testing.T) { // P1, P14
	h := newHot(t)
	h.goesOff(time.Minute)
	h.send(node.SyncSample{Rev: h.n.Rev, State: node.PowerOn})

	from, needed := NeedsMatch(&h.env.Policy, h.n, "")
	require.True(t, needed)
	require.WithinDuration(t, h.env.Now.Add(24*time.Hour), from, time.Minute)

	h.env.Now = from
	h.send(node.SyncSample{Rev: h.n.Rev, State: node.PowerOn})
	require.Empty(t, h.n.SelfOffs())
}

func TestAnExplainedPowerOffCountsForNothing(t *testing.T) { // P14
	deployed := func(h hot, ranFor time.Duration) {
		h.n.ProvisionUpdatedAt = h.env.Now
		h.n.DriverInternalInfo = node.With(h.n.DriverInternalInfo, node.SwitchedAtKey, h.env.Now.Add(-ranFor).Format(node.SwitchedAtLayout))
	}
	installer := &node.Installation{Stage: node.InstallFinished, Settle: 5 * time.Minute}

	for name, c := range map[string]struct {
		before            func(hot)
		afterGap, already bool
		want              int
	}{
		"nothing explains it":  {want: 1},
		"a restarted BMC":      {afterGap: true},
		"one false reading":    {already: true},
		"a site that observes": {before: func(h hot) { h.env.Policy.ForcePower = false }},
		"a late shutdown":      {before: func(h hot) { h.n.MayGoOffTill = h.env.Now.Add(time.Minute) }},
		"a failed reboot":      {before: func(h hot) { h.n.Overdue = &node.Overdue{State: node.PowerOn, Till: h.env.Now.Add(time.Minute)} }},
		"a slow installer":     {before: func(h hot) { h.n.Installer = installer; deployed(h, 20*time.Minute) }},
		"an installed system":  {before: func(h hot) { h.n.Installer = installer; deployed(h, time.Second) }, want: 1},
		"an installer's ISO":   {before: func(h hot) { h.n.Interfaces["deploy"] = "ramdisk"; deployed(h, time.Second) }},
	} {
		h := newHot(t)
		if c.before != nil {
			c.before(h)
		}

		h.send(node.SyncSample{Rev: h.n.Rev, State: node.PowerOff, AfterGap: c.afterGap, Watched: !c.afterGap})
		h.end(c.already)
		require.Len(t, h.n.SelfOffs(), c.want, name)
	}
}

func TestAnUnusedMachineThatReturnsByItselfKeepsRunning(t *testing.T) { // P14
	stop := func(h hot) { h.send(node.KeepOff{Reason: "work on the power"}); h.end(true) }
	for name, c := range map[string]struct {
		meanwhile func(hot)
		cut       bool
	}{
		"nobody wants it off":   {meanwhile: func(hot) {}},
		"an emergency stop":     {meanwhile: stop, cut: true},
		"a requested power-off": {meanwhile: func(h hot) { h.send(node.SetPower{Target: node.PowerOff}); h.end(true) }, cut: true},
		"a later operation":     {meanwhile: func(h hot) { h.n.ProvisionUpdatedAt = h.env.Now.Add(time.Minute) }, cut: true},
	} {
		h := newHot(t)
		h.n = newStory().fresh("ipmi")
		h.n.ProvisionState, h.n.PowerState = node.Manageable, node.PowerOn
		for range node.SelfOffLimit {
			h.goesOff(time.Minute)
		}
		require.Equal(t, node.PowerOff, h.n.PowerState, name)

		c.meanwhile(h)
		h.send(node.SyncSample{Rev: h.n.Rev, State: node.PowerOn, Watched: true})
		require.Equal(t, c.cut, h.n.TargetPowerState == node.PowerOff, name)
		if !c.cut {
			require.Equal(t, node.PowerOn, h.n.PowerState, name)
			require.False(t, h.n.SelfOffs().LeftOff(), name)
		}
	}
}
