// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"ferrite/node"
)

const (
	screensPerCall = 200
	screenTimeout  = 2 * time.Second
)

// screen is the last screenful of a console. The next owner has a copy, so that viewers do not face an empty terminal after a takeover.
type screen struct {
	Data []byte
	Time time.Time // of the last output
}

func (h *hub) screen() screen {
	h.mu.Lock()
	defer h.mu.Unlock()
	return screen{bytes.Clone(tail(h.buf, screenBytes)), h.lastOutput}
}

// seed starts a restored console with the newest screen: a copy, the former owner's, or the end of the local recording.
func (h *hub) seed(n *node.Node) {
	s := h.s
	defer close(h.seeded)
	defer s.recovered()
	if !n.ConsoleEnabled {
		return
	}
	newest := screen{Time: n.CreatedAt} // a deleted node may have had this UUID
	consider := func(other screen) {
		if other.Time.After(newest.Time) {
			newest = other
		}
	}
	consider(s.keptScreen(h.uuid))
	what := s.cfg.Name + " restored the line"
	if former := n.Owner.Name; former != s.cfg.Name {
		what = fmt.Sprintf("%s took over from %s", s.cfg.Name, former)
		ctx, cancel := context.WithTimeout(s.life, screenTimeout)
		defer cancel()
		_ = s.fetches.do(ctx, func() { // best effort: the former owner is often dead
			r, _ := s.call(ctx, former, request{Op: opScreen, Node: h.uuid})
			consider(r.Screen)
		})
	}
	if newest.Data == nil {
		_ = s.tails.do(s.life, func() { consider(recordedScreen(s.cfg.Dir, h.uuid)) })
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.gap = what + "; output between the last line"
	if len(newest.Data) > 0 {
		h.buf, h.lastOutput, h.gap = bytes.Clone(newest.Data), newest.Time, what+"; output between "+clock(newest.Time)
		h.end, h.inherited = uint64(len(h.buf)), uint64(len(h.buf))
		h.dirty.Store(true)
	}
}

// pushScreens sends each screen to the node's next owner, unless that has it already.
func (s *Service) pushScreens(ctx context.Context) {
	digest := s.cfg.Peers.Digest()
	recheck := s.placement != digest
	s.placement = digest
	batches := map[string][]*hub{}
	for _, h := range s.allHubs() {
		if !h.dirty.Swap(false) && !recheck {
			continue
		}
		if n, ok := s.cfg.Node(h.uuid); ok {
			next := s.cfg.Peers.Successor(n)
			batches[next] = append(batches[next], h)
		}
	}
	delete(batches, "")
	for next, hubs := range batches {
		var err error
		for batch := range slices.Chunk(hubs, screensPerCall) {
			if err == nil {
				err = s.push(ctx, next, batch)
			}
			if err != nil {
				for _, h := range batch {
					h.dirty.Store(true)
				}
			}
		}
	}
}

func (s *Service) push(ctx context.Context, to string, hubs []*hub) error {
	ctx, cancel := context.WithTimeout(ctx, screenTimeout)
	defer cancel()
	screens := make(map[string]screen, len(hubs))
	for _, h := range hubs {
		screens[h.uuid] = h.screen()
	}
	_, err := s.call(ctx, to, request{Op: opKeep, Screens: screens})
	return err
}

func (s *Service) keepScreens(screens map[string]screen) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for uuid, copied := range screens {
		if len(copied.Data) > 0 {
			s.screens[uuid] = copied
		}
	}
}

func (s *Service) keptScreen(uuid string) screen {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.screens[uuid]
}

// pruneScreens drops the copies of consoles that are disabled or deleted.
func (s *Service) pruneScreens() {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.screens, func(uuid string, _ screen) bool {
		n, ok := s.cfg.Node(uuid)
		return !ok || !n.ConsoleWanted
	})
}
