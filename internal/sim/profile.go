// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"
)

// Span is how long something takes in a fleet. Each machine has its own time, and few are near the ends. The zero Span takes no time.
type Span struct{ Least, Median, Most time.Duration }

// Profile says how long machines take. What has a zero Span behaves as it does without a profile.
type Profile struct {
	IPMI, Redfish Span          // an answer; they replace Config.Latency
	Idle          time.Duration // after so long without a Redfish request, the next takes twice as long; 0 = never
	PowerShows    Span          // the BMC reports the old state after a power command
	Shutdown      Span          // from a soft off until the machine is off
	BMCRestart    Span          // the BMC is silent
	FalseOff      time.Duration // for so long, a quarter of the BMCs report a running machine as off after their restart
	BIOSUpdate    Span

	// These replace the times of package agents.
	Boot        Span // POST and ramdisk
	ImageWrite  Span
	QuickErase  Span // of metadata, or of what a disk can erase at once
	SecureErase Span // by the disk's own command
	Overwrite   Span // of a whole disk
}

// ProfileNamed returns the profile "realistic", or the zero Profile for "".
func ProfileNamed(name string) (Profile, error) {
	const ms, s, m, h = time.Millisecond, time.Second, time.Minute, time.Hour
	switch name {
	case "":
		return Profile{}, nil
	case "realistic":
		return Profile{
			IPMI:        Span{5 * ms, 50 * ms, 500 * ms},
			Redfish:     Span{300 * ms, s, 11 * s},
			Idle:        30 * s,
			PowerShows:  Span{6 * s, 10 * s, 60 * s},
			Shutdown:    Span{30 * s, 90 * s, 90 * s},
			BMCRestart:  Span{m, 2 * m, 7 * m},
			FalseOff:    25 * s,
			BIOSUpdate:  Span{10 * m, 20 * m, 30 * m},
			Boot:        Span{2 * m, 4 * m, 15 * m},
			ImageWrite:  Span{m, 2 * m, 20 * m},
			QuickErase:  Span{30 * s, 30 * s, m},
			SecureErase: Span{30 * s, 2 * m, 10 * m},
			Overwrite:   Span{h, 4 * h, 9 * h},
		}, nil
	default:
		return Profile{}, fmt.Errorf("profile is %q: wanted realistic, or none for machines that need no time", name)
	}
}

// Takes returns this machine's time within a span, divided by Config.Hurry. It follows from the seed, so nothing is stored.
func (b *BMC) Takes(s Span) time.Duration {
	if s.Median == 0 {
		return 0
	}

	// On a logarithmic scale the times are normally distributed, and end at three standard deviations.
	const ends = 3 / math.Sqrt2
	share := 2*b.draw(s.Least+s.Median+s.Most) - 1
	deviation := math.Erfinv(share*math.Erf(ends)) / ends

	end := s.Most
	if deviation < 0 {
		end = s.Least
	}
	factor := math.Pow(float64(end)/float64(s.Median), math.Abs(deviation))
	return b.f.hurried(time.Duration(float64(s.Median) * factor))
}

// draw returns the machine's own number from 0 to 1. Each subject gives another, so that no machine is the slowest in everything.
func (b *BMC) draw(subject time.Duration) float64 {
	var first, second rand.PCG // neighboring seeds of one generator give related numbers
	first.Seed(uint64(b.f.cfg.Seed), uint64(b.index))
	second.Seed(first.Uint64(), first.Uint64()^uint64(subject))
	return float64(second.Uint64()>>11) / (1 << 53)
}
