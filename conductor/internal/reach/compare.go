// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"context"
	"maps"
	"slices"
	"time"

	"ferrite/cluster"
	"ferrite/inventory/health"
)

const (
	ownTime      = pingTime + time.Second/2 // a reading that takes longer here is compared with the peers'
	mostPeers    = 3                        // that are asked in a round
	refusalLasts = 4 * time.Hour            // as long as the drivers rest after repeated refusals
)

// comparison is the result of one round.
type comparison struct {
	here  readings
	peers map[string]reply // by name; they were asked only about BMCs that fail here
}

// finding is what a comparison says about one BMC.
type finding int

const (
	unasked     finding = iota // it may not be read, or has no session to spare
	reached                    // this conductor reads it
	dead                       // nobody reads it
	unwitnessed                // it fails here, and no peer has tried it
	missed                     // a peer reads it, but not this conductor
)

func (c comparison) of(uuid string) finding {
	switch own := c.here[uuid].Contact; {
	case own == health.Answers:
		return reached
	case !own.Failed():
		return unasked
	}

	result := unwitnessed
	for _, peer := range c.peers {
		switch theirs := peer.Readings[uuid].Contact; {
		case theirs == health.Answers:
			return missed
		case theirs.Failed():
			result = dead
		}
	}
	return result
}

// having returns those of the nodes that have a finding.
func (c comparison) having(f finding, nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(uuid string) bool { return c.of(uuid) != f })
}

// fairTime is how long a reading may take here, given what the peers have needed. Over a lossy link, most readings
// succeed in the end, but late.
func (c comparison) fairTime() time.Duration {
	var slowest time.Duration
	for _, peer := range c.peers {
		for _, r := range peer.Readings {
			if r.Contact == health.Answers {
				slowest = max(slowest, r.Took)
			}
		}
	}
	return ownTime + 2*slowest
}

// refusals says by node when its login was refused in a comparison, which its record does not show.
type refusals map[string]time.Time

// note enters the refusals among some readings, and returns those of the nodes that may still be tried.
func (r refusals) note(results readings, nodes []string) []string {
	maps.DeleteFunc(r, func(_ string, at time.Time) bool { return time.Since(at) > refusalLasts })
	for uuid, result := range results {
		if result.Contact == health.RefusesLogin {
			r[uuid] = time.Now()
		}
	}
	return slices.DeleteFunc(slices.Clone(nodes), func(uuid string) bool { return !r[uuid].IsZero() })
}

// compare reads the nodes here, then at the peers, and then here again. So a BMC that loses or regains its power
// during the round does not count as missed. The peers take turns, so that none repeats a refused login.
func (cfg *Config) compare(ctx context.Context, nodes []string, refused refusals) comparison {
	c := comparison{peers: map[string]reply{}}
	c.here = gather(ctx, refused.note(nil, nodes), ownTime, cfg.read)
	failing := refused.note(c.here, c.having(unwitnessed, nodes))

	for _, m := range cfg.jury() {
		if len(failing) > 0 {
			c.peers[m.Name] = cfg.ask(ctx, m.Name, failing)
			failing = refused.note(c.peers[m.Name].Readings, failing)
		}
	}

	again := gather(ctx, c.having(missed, failing), c.fairTime(), cfg.read)
	refused.note(again, nil)
	maps.Copy(c.here, again)
	return c
}

// jury returns the peers to ask. Those that would take this conductor's nodes come first.
func (cfg *Config) jury() []cluster.Member {
	var takers, others []cluster.Member
	for _, m := range cfg.peers() {
		if m.Takes(m.Group) {
			takers = append(takers, m)
		} else {
			others = append(others, m)
		}
	}

	all := slices.Concat(takers, others)
	return all[:min(len(all), mostPeers)]
}
