// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package look

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"

	"ferrite/bmc/redfish/resource"
)

const expandQuery = "?$expand=."

func isExpanded(path string) bool { return strings.HasSuffix(path, expandQuery) }

// Source is one call's way to its BMC.
type Source struct {
	Context context.Context
	Root    string // path of the service root
	System  string // path of the system, which is read anew each time, because that shows whether the BMC still answers

	// Get and AllPages make one try from any goroutine, and take the answer's bytes off the budget.
	Get, AllPages func(path string, budget *int) (object, error)
	IsFinal       func(error) bool             // reports whether another try would fail alike
	Repeat        func(try func() error) error // makes the further tries, except for scouts
}

// Scouts are the goroutines that read ahead for one call.
type Scouts struct {
	running sync.WaitGroup
	ended   atomic.Bool
}

// End awaits the requests in flight. One that is given up would cost its connection, and the BMC would work on it all the same.
func (s *Scouts) End() {
	s.ended.Store(true)
	s.running.Wait()
}

// Reader returns a reader of the look. Without scouts, it sends one request at a time.
func (l *Look) Reader(s Source, scouts *Scouts) resource.Reader {
	r := l.reader(&s, s.Repeat, func() bool { return true })
	if scouts == nil {
		return r
	}

	goesOn := func() bool { return !scouts.ended.Load() && !l.troubled.Load() }
	scout := l.reader(&s, func(try func() error) error { return try() }, goesOn)
	scout.Scout = func(read func(resource.Reader)) {
		if goesOn() {
			scouts.running.Go(func() { read(scout) })
		}
	}
	r.Scout = scout.Scout
	return r
}

func (l *Look) reader(s *Source, repeat func(func() error) error, wanted func() bool) resource.Reader {
	read := func(k key) (o object, err error) {
		err = repeat(func() error {
			if k.path == s.System && wanted() {
				o, err = s.Get(k.path, new(int(l.budget.Load())))
			} else {
				o, err = l.read(s, k, wanted)
			}
			return err
		})
		return o, err
	}
	return resource.Reader{
		Get:      func(path string) (object, error) { return read(key{path: path}) },
		AllPages: func(path string) (object, error) { return read(key{path, true}) },
		Expand:   func(path string) object { return l.expand(s, path, wanted) },
	}
}

// expand makes one try, and none after a failure, since the BMC may not know the query that it offers.
func (l *Look) expand(s *Source, path string, wanted func() bool) object {
	if l.plain.Load() || strings.Contains(path, "?") {
		return nil
	}

	var whole object
	root, err := l.read(s, key{path: s.Root}, wanted)
	if root.Bool("ProtocolFeaturesSupported", "ExpandQuery", "NoLinks") {
		whole, err = l.read(s, key{path + expandQuery, true}, wanted)
	}
	if whole != nil && !whole.IsError() {
		return whole
	}
	if !errors.Is(err, errStopped) {
		l.plain.Store(true)
	}
	return nil
}
