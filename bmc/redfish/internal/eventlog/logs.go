// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"path"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/inventory/health"
)

type object = resource.Object

// Logs are the log services of a machine and of its BMC.
type Logs struct {
	resource.Reader
	system   object
	managers []string
}

// Of returns the logs of a system. It reads nothing yet.
func Of(r resource.Reader, system object, managers []string) Logs { return Logs{r, system, managers} }

// hardwareLogs are the known names of the log with the hardware's events, the best first. The owner matters: Supermicro's BMC has
// another Log1 with its logins.
var hardwareLogs = []string{
	"system/iml", "system/platformlog", "system/standardlog", "system/eventlog", "system/sel", "system/log1", "manager/sel", "manager/eventlog",
}

// standingLogs list the faults that are present now.
var standingLogs = []string{"manager/faultlist", "system/activelog"}

// maxServices bounds the logs that are opened in search of an unknown name.
const maxServices = 12

// service is a link to a log.
type service struct{ name, path string }

func (l Logs) services() (all []service, _ error) {
	manager, err := l.Optional(l.managers...)
	if err != nil {
		return nil, err
	}
	for i, owner := range []object{l.system, manager} {
		list, err := l.Collection(owner.Link("LogServices"))
		if err != nil {
			return nil, err
		}
		for _, link := range list.Links("Members") {
			all = append(all, service{[]string{"system/", "manager/"}[i] + strings.ToLower(path.Base(link)), link})
		}
	}
	return all, nil
}

// named opens the first log of these names that has entries; nil = there is none.
func (l Logs) named(all []service, names []string) (object, error) {
	for _, name := range names {
		if i := slices.IndexFunc(all, func(s service) bool { return s.name == name }); i >= 0 {
			if o, err := l.Optional(all[i].path); err != nil || o.Link("Entries") != "" {
				return o, err
			}
		}
	}
	return nil, nil
}

// Hardware returns the log service with the machine's events; nil = there is none.
func (l Logs) Hardware() (resource.Object, error) {
	all, err := l.services()
	if err != nil {
		return nil, err
	}
	if o, err := l.named(all, hardwareLogs); o != nil || err != nil {
		return o, err
	}
	for _, s := range all[:min(len(all), maxServices)] {
		if o, err := l.Optional(s.path); err != nil || o.Text("LogEntryType") == "SEL" && o.Link("Entries") != "" {
			return o, err
		}
	}
	return nil, nil
}

// Standing returns the faults that the BMC lists as present. Few BMCs have such a list.
func (l Logs) Standing() (faults []health.Fault, _ error) {
	all, err := l.services()
	if err != nil {
		return nil, err
	}
	o, err := l.named(all, standingLogs)
	if o == nil || err != nil {
		return nil, err
	}
	entries, _, err := l.entries(o.Link("Entries"), maxFetched)
	for _, entry := range entries {
		if f, broken := l.FaultOf(entry); broken {
			faults = append(faults, f)
		}
	}
	return faults, err
}
