// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
)

const systemsPart = "systems"

// siblings are the BMC's other systems.
type siblings struct {
	others     []string // their paths
	alone      bool     // the BMC shows that none of them can be reset, so they are parts of this machine
	baseboards []object // the others, if the machine is alone
	complete   bool     // nothing has failed
}

// Baseboards returns the further systems that are parts of the machine.
func Baseboards(m Machine) ([]resource.Object, error) {
	m.Strict = true
	s := &survey{Machine: m}
	found := s.systems()
	if !found.complete {
		return nil, cmp.Or(s.lost, errors.New(strings.Join(s.gaps, "; ")))
	}
	return found.baseboards, nil
}

// systems reads the other systems.
func (s *survey) systems() *siblings {
	if s.siblings != nil {
		return s.siblings
	}
	failures, x := s.failures, &siblings{}
	all := s.paths(systemsPart, s.serviceRoot(systemsPart).Link("Systems"))
	x.others = slices.DeleteFunc(slices.Clone(all), func(p string) bool { return resource.SamePath(p, s.System().Link()) })
	if len(x.others) < len(all) && len(x.others) <= maxSiblings {
		x.baseboards, x.alone = s.asBaseboards(x.others)
	}
	x.complete, s.siblings = s.failures == failures, x
	return x
}

// asBaseboards reads systems, and reports whether all of them are parts of this machine. One that is missing may be such a part, unless
// another one shows that the BMC has several machines: then it is an empty slot.
func (s *survey) asBaseboards(paths []string) (boards []object, alone bool) {
	var missing error
	for _, path := range paths {
		o, err := s.Optional(path)
		switch {
		case resource.Absent(err):
			missing = err
		case !s.try(systemsPart, func() error { return err }), o == nil, o.Action("ComputerSystem.Reset") != "":
			return nil, false
		}
		boards = append(boards, o)
	}
	if missing != nil {
		s.try(systemsPart, func() error { return missing })
		return nil, false
	}
	return boards, true
}
