// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"context"
	"maps"
	"slices"
	"time"

	"ferrite/cluster"
	"ferrite/node/inventory/health"
)

const (
	ownTime      = pingTime + time.Second/2 // a reading that takes longer here is compared with the peers'
	mostPeers    = 3                        // that are asked in a round
	refusalLasts = 4 * time.Hour            // as long as the drivers rest after repeated refusals

	// steadyReadings is how often in a row a peer must read a BMC to speak against this conductor. Fewer may be luck.
	steadyReadings = 4
	longestTry     = ownTime + steadyReadings*readTime
)

// comparison is the result of one round.
type comparison struct {
	here   readings
	peers  map[string]reply         // by name; they were asked only about BMCs that fail here
	steady map[string]time.Duration // by node: how long a peer has needed for steadyReadings
}

// finding is what a comparison says about one BMC.
type finding int

const (
	unasked     finding = iota // it may not be read, or has answered that it is busy or full
	reached                    // this conductor reads it
	dead                       // nobody reads it
	unwitnessed                // it fails here, and no peer has tried it
	shaky                      // it fails here, and a peer reads it only now and then
	missed                     // a peer reads it each time, but not this conductor
)

func (c comparison) of(uuid string) finding {
	_, steady := c.steady[uuid]
	switch own := c.here[uuid].Contact; {
	case own == health.Answers:
		return reached
	case !own.Failed(), own == health.BadAnswer, own == health.DemandsPassword:
		return unasked
	case steady:
		return missed
	}

	result := unwitnessed
	for _, peer := range c.peers {
		switch theirs := peer.Readings[uuid].Contact; {
		case theirs == health.Answers:
			return shaky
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

// refusals says by node when its login was refused in a comparison, which its record may not show yet.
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
	c := comparison{peers: map[string]reply{}, steady: map[string]time.Duration{}}
	c.here = gather(ctx, refused.note(nil, nodes), ownTime, cfg.read)
	failing := refused.note(c.here, c.having(unwitnessed, nodes))

	for _, m := range cfg.jury() {
		if len(failing) == 0 {
			break
		}
		first := cfg.ask(ctx, m.Name, failing)
		c.peers[m.Name] = first
		failing = refused.note(first.Readings, failing)

		maps.Copy(c.steady, cfg.repeat(ctx, m.Name, first.Readings, c.having(shaky, failing), refused))
		failing = refused.note(nil, failing)
	}

	// Over a lossy link, most readings succeed in the end, but late. So the time is limited, to that of the peer.
	again := gather(ctx, c.having(missed, failing), longestTry, func(ctx context.Context, uuid string) reading {
		return cfg.readWithin(ctx, uuid, ownTime+c.steady[uuid])
	})
	refused.note(again, nil)
	maps.Copy(c.here, again)
	return c
}

// repeat has a peer go on with those of the nodes that it has read, and returns the times of those that never fail.
func (cfg *Config) repeat(ctx context.Context, peer string, last readings, nodes []string, refused refusals) map[string]time.Duration {
	took := map[string]time.Duration{}
	for _, uuid := range nodes {
		took[uuid] = 0
	}

	for count := 1; ; count++ {
		for uuid := range took {
			took[uuid] += last[uuid].Took
			if last[uuid].Contact != health.Answers {
				delete(took, uuid)
			}
		}
		if count == steadyReadings || len(took) == 0 {
			return took
		}

		last = cfg.ask(ctx, peer, slices.Collect(maps.Keys(took))).Readings
		refused.note(last, nil)
	}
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
