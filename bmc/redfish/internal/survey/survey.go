// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"fmt"
	"slices"
	"time"

	"ferrite/bmc/redfish/resource"
	"ferrite/node/inventory/health"
)

// Bounds of a survey.
const (
	maxGaps     = 12  // lines about what could not be read
	maxFailures = 3   // members of one collection that may fail before the rest is left out
	maxChassis  = 256 // of one machine
	maxGPUs     = 128 // of one machine
	maxSiblings = 16  // other systems that are read to see whether the BMC has only one machine
)

type object = resource.Object

// Machine is the machine to be read, and the way to its BMC.
type Machine struct {
	resource.Reader
	Root   string        // path of the service root
	System func() object // returns the system as it was read last
	Dell   bool          // Dell's own resources are inspected too
}

// survey reads many resources of which any may fail. It keeps what it gets and notes the gaps.
type survey struct {
	Machine
	gaps     []string
	unread   []health.Gap // the same by part, each once
	failures int          // counts the gaps, repeated ones too
	lost     error        // the BMC has stopped answering, so nothing more is asked
	until    time.Time    // no list is read further after it; zero = no limit

	// What several parts need is read once.
	root         object
	chassis      []object
	lacksChassis bool // some could not be read
	siblings     *siblings
	processors   map[string]processors // by the path of their collection
}

// note records a gap.
func (s *survey) note(format string, args ...any) {
	s.failures++
	switch line := fmt.Sprintf(format, args...); {
	case len(s.gaps) < maxGaps && !slices.Contains(s.gaps, line):
		s.gaps = append(s.gaps, line)
	case len(s.gaps) == maxGaps:
		s.gaps = append(s.gaps, "further parts could not be read")
	}
}

func (s *survey) noteUnread(part, reason string) {
	if !slices.ContainsFunc(s.unread, func(g health.Gap) bool { return g.What == part }) {
		s.unread = append(s.unread, health.Gap{What: part, Reason: reason})
	}
}

// try reads one part and reports whether that has worked. After a failure without a status it checks that the BMC still answers,
// because otherwise each further part would wait for its own timeout.
func (s *survey) try(part string, read func() error) bool {
	if s.lost != nil {
		s.failures++
		return false
	}
	err := read()
	if err == nil {
		return true
	}
	s.note("%s: %v", part, err)
	s.noteUnread(part, err.Error())
	if resource.Status(err) == 0 {
		if _, again := s.Get(s.System().Link()); again != nil {
			s.lost = err
		}
	}
	return false
}

// late reports whether the time is up, and then notes that the rest of a list is left out.
func (s *survey) late(part string) bool {
	if s.until.IsZero() || time.Now().Before(s.until) {
		return false
	}
	s.note("%s: some were left out, because the BMC answers too slowly", part)
	s.noteUnread(part, "the BMC answers too slowly")
	return true
}

// strictly reads sources of health. One that the BMC lists and then lacks is a gap, and not a part that is gone (M2).
func (s *survey) strictly(read func()) {
	before := s.Strict
	s.Strict = true
	read()
	s.Strict = before
}

// one reads the resource at a path; nil = there is none, or it cannot be read.
func (s *survey) one(part, path string) (o object) {
	s.try(part, func() (err error) { o, err = s.Optional(path); return err })
	return o
}

// each reads those of the resources that can be read.
func (s *survey) each(part string, paths []string) (found []object) {
	s.visit(part, paths, func(_ string, o object) { found = append(found, o) })
	return found
}

// visit is each for a caller that needs the path of each resource.
func (s *survey) visit(part string, paths []string, found func(path string, o object)) {
	failures := 0
	for i, path := range paths {
		if i > 0 && s.late(part) {
			break
		}
		if failures == maxFailures {
			s.note("%s: %d more were left out after %d failures", part, len(paths)-i, failures)
			break
		}
		if s.lost == nil && failures == 0 {
			s.Ahead(paths[i+1:]...)
		}
		var o object
		if !s.try(part, func() (err error) { o, err = s.Optional(path); return err }) {
			failures++
		} else if o != nil {
			found(path, o)
		}
	}
}

// paths lists the members of a collection; a missing collection has none.
func (s *survey) paths(part, collection string) (paths []string) {
	s.try(part, func() error {
		all, err := s.Collection(collection)
		paths = all.Links("Members")
		return err
	})
	return paths
}

// pathsToRead is paths for a caller that will read the members.
func (s *survey) pathsToRead(part, collection string) (paths []string) {
	s.try(part, func() error {
		all, err := s.Listing(collection)
		paths = all.Links("Members")
		return err
	})
	return paths
}

// list reads those members of a collection that can be read.
func (s *survey) list(part, collection string) []object {
	return s.each(part, s.pathsToRead(part, collection))
}

// scout has later parts of the survey read beside the present one. Only the BMC's answers are kept, for when the survey comes to them.
func (s *survey) scout(parts ...func(*survey)) {
	if s.Scout == nil {
		return
	}
	system := s.System()
	for _, part := range parts {
		m := Machine{Root: s.Root, System: func() object { return system }, Dell: s.Dell}
		s.Scout(func(r resource.Reader) {
			m.Reader = r
			part(&survey{Machine: m})
		})
	}
}

// scoutChassis reads what tells which chassis belong to the machine.
func (s *survey) scoutChassis() {
	s.scout(func(s *survey) { s.systems() }, func(s *survey) { s.paths("", s.serviceRoot("").Link("Chassis")) })
}

// serviceRoot returns the root; nil = it cannot be read.
func (s *survey) serviceRoot(part string) object {
	if s.root == nil {
		s.root = s.one(part, s.Root)
	}
	return s.root
}

// listAtOnce is list for long collections.
func (s *survey) listAtOnce(part, collection string) []object {
	members := s.membersAtOnce(part, collection)
	var paths []string
	for _, o := range members {
		if o.Link() != "" {
			paths = append(paths, o.Link())
		}
	}
	if slices.ContainsFunc(members, func(o object) bool { return !o.Has("Id") }) {
		return s.each(part, paths)
	}
	return members
}

// membersAtOnce lists a collection, and asks for the members in the same answer if the BMC offers that. A member without an Id is only a link.
func (s *survey) membersAtOnce(part, collection string) []object {
	if collection == "" || s.lost != nil {
		return nil
	}
	if all := s.Expanded(collection); all != nil {
		return all.Objects("Members")
	}
	var all object
	s.try(part, func() (err error) { all, err = s.Collection(collection); return err })
	return all.Objects("Members")
}

func hasPath(paths []string, path string) bool {
	return slices.ContainsFunc(paths, func(p string) bool { return resource.SamePath(p, path) })
}

// allChassis reads the chassis of the machine, first those that its system links to. GPU machines spread their parts over dozens
// that it does not link to, so all chassis count unless the BMC has other machines.
func (s *survey) allChassis() []object {
	if s.chassis == nil {
		failures := s.failures
		s.chassis = s.readChassis()
		s.lacksChassis = s.failures > failures
	}
	return s.chassis
}

func (s *survey) readChassis() (all []object) {
	const part = "chassis"
	var seen []string
	read := func(paths []string) []object {
		var fresh []string
		for _, path := range paths {
			if !hasPath(seen, path) && len(seen) < maxChassis {
				seen, fresh = append(seen, path), append(fresh, path)
			}
		}
		return s.each(part, fresh)
	}
	all = read(s.System().Links("Links", "Chassis"))
	if root := s.serviceRoot(part); root != nil && s.systems().alone {
		return append(all, read(s.paths(part, root.Link("Chassis")))...)
	}
	for i := 0; i < len(all); i++ {
		for _, inner := range read(all[i].Links("Links", "Contains")) {
			if systems := inner.Links("Links", "ComputerSystems"); len(systems) == 0 || hasPath(systems, s.System().Link()) {
				all = append(all, inner)
			}
		}
	}
	return all
}
