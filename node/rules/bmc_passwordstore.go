// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"ferrite/node"
)

// This file keeps a BMC's passwords in the record: the stored one, an unproven one, and the copies for other protocols (S26).

// passwordField returns the key of driver_info that has a node's password.
func (s *step) passwordField(n *node.Node) string {
	return s.env.Facts.Drivers.Of(n, "power").Reach.Key("password")
}

// storedPassword also takes a number, as which a client may have written it.
func (s *step) storedPassword(n *node.Node) string {
	if value := n.DriverInfo[s.passwordField(n)]; value != nil {
		return fmt.Sprint(value)
	}
	return ""
}

// keepPassword precedes the change, so that the password outlasts an operation that fails.
func (s *step) keepPassword(m node.SetBMCPassword) {
	s.n.DriverInternalInfo = node.With(s.n.DriverInternalInfo, node.KeptPasswordKey, m.Password)
	s.n.DriverInternalInfo[node.KeptKeyKey] = m.Key
}

func (s *step) dropKeptPassword() {
	s.n.DriverInternalInfo = node.Without(s.n.DriverInternalInfo, node.KeptPasswordKey, node.KeptKeyKey)
}

// storePassword follows the proof. proven are the keys of other protocols that have accepted the password too. A repeated command leaves
// the time of the first.
func (s *step) storePassword(m node.SetBMCPassword, proven []string) {
	n, isNew := s.n, s.storedPassword(s.n) != m.Password
	s.forgetRefusals()
	if !isNew && n.PasswordKey() == m.Key {
		return
	}

	if isNew {
		s.updateTwins(m.Password, proven)
		s.dropKeptPassword()
	}
	n.DriverInfo = node.With(n.DriverInfo, s.passwordField(n), m.Password)
	n.DriverInternalInfo = node.With(n.DriverInternalInfo, node.PasswordKeyKey, m.Key)
	n.DriverInternalInfo[node.PasswordSetAtKey] = s.env.Now.UTC().Format(time.RFC3339)
	s.remark(fmt.Sprintf("The BMC has accepted its password from key %s. The node's name was %q.", m.Key, n.Name))
}

func (s *step) updateTwins(password string, proven []string) {
	for _, name := range s.twins() {
		field := s.env.Facts.Drivers[name].Reach.Key("password")
		if slices.Contains(proven, field) {
			s.n.DriverInfo = node.With(s.n.DriverInfo, field, password)
		} else {
			s.remark(field + ` stays as it was, because its protocol has not accepted the new password. If that is wrong, correct it with "ferrite node set".`)
		}
	}
}

// twins returns the other power interfaces whose keys repeat the node's login, as those of a Redfish node may for a console over IPMI.
func (s *step) twins() (names []string) {
	drivers, info := s.env.Facts.Drivers, s.n.DriverInfo
	own := drivers.Of(s.n, "power").Reach
	for _, name := range slices.Sorted(maps.Keys(drivers)) {
		other := drivers[name]
		repeats := func(part string) bool {
			value := info[other.Reach.Key(part)]
			return value != nil && fmt.Sprint(value) == fmt.Sprint(info[own.Key(part)])
		}
		isOther := slices.Contains(other.Kinds, "power") && other.Reach.Key("password") != own.Key("password")
		if isOther && repeats("username") && repeats("password") {
			names = append(names, name)
		}
	}
	return names
}

// twinsAtSameHost returns those that may have the same account. No other host gets the password.
func (s *step) twinsAtSameHost() []string {
	drivers := s.env.Facts.Drivers
	own, _ := drivers.WhereIs(s.n)
	return slices.DeleteFunc(s.twins(), func(name string) bool {
		host, _ := drivers.WhereIs(s.n.WithPower(name))
		return host != own
	})
}

// forgetPasswordKey follows a PATCH.
func (s *step) forgetPasswordKey() {
	if s.storedPassword(s.old) != s.storedPassword(s.n) {
		s.n.DriverInternalInfo = node.Without(s.n.DriverInternalInfo, node.PasswordKeyKey, node.PasswordSetAtKey, node.PasswordChangeKey)
		if !s.n.Refused.OfStored() { // a wrong guess refutes nothing
			s.dropKeptPassword()
		}
	}
}
