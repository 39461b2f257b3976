// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"path"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node/inventory/health"
)

type object = resource.Object

// Logs are the log services of a machine and of its BMC.
type Logs struct {
	resource.Reader
	Root     string // path of the service root
	System   object
	Managers []string                 // that the system links to
	Boards   func() ([]object, error) // reads the further systems that belong to the machine

	// InMemory runs a reading of entries when there is memory for them, perhaps several times.
	InMemory func(read func(resource.Reader) error) error
}

// inMemory is Logs.InMemory for a reading with a result, which must not hold the entries.
func inMemory[T any](l Logs, read func(Logs) (T, error)) (result T, _ error) {
	err := l.InMemory(func(r resource.Reader) (err error) {
		l.Get, l.AllPages = r.Get, r.AllPages
		result, err = read(l)
		return err
	})
	return result, err
}

// hardwareLogs are the known names of the log with the hardware's events, the best first. The owner matters: Supermicro's BMC has
// another Log1 with its logins.
var hardwareLogs = []string{
	"system/iml", "system/platformlog", "system/standardlog", "system/eventlog", "system/sel", "system/log1", "manager/sel", "manager/eventlog",
}

// unlinkedLogs is hardwareLogs for a system that links to no manager. Such a BMC, Cray's, lists a SEL that stays empty.
var unlinkedLogs = slices.Concat(hardwareLogs[:len(hardwareLogs)-2], []string{"manager/eventlog", "manager/sel"})

// standingLogs list the faults that are present now.
var standingLogs = []string{"manager/faultlist", "system/activelog"}

// maxServices bounds the logs that are opened in search of an unknown name.
const maxServices = 12

// service is a link to a log.
type service struct{ name, path string }

// manager returns the system's manager; nil = it has none. Some systems are only linked from their manager.
func (l Logs) manager() (object, error) {
	if len(l.Managers) > 0 {
		return l.Optional(l.Managers...)
	}
	root, err := l.Optional(l.Root)
	if err != nil {
		return nil, err
	}
	list, err := l.Collection(root.Link("Managers"))
	if err != nil {
		return nil, err
	}
	paths := list.Links("Members")
	for _, at := range paths[:min(len(paths), maxServices)] {
		o, err := l.Optional(at)
		if err != nil || slices.ContainsFunc(o.Links("Links", "ManagerForServers"), l.isSystem) {
			return o, err
		}
	}
	return nil, nil
}

func (l Logs) isSystem(path string) bool { return resource.SamePath(path, l.System.Link()) }

// Neighbours returns the ids of the other machines that share the log of a manager to which the system does not link.
func (l Logs) Neighbours() (ids []string, _ error) {
	if len(l.Managers) > 0 || l.System.Link("LogServices") != "" {
		return nil, nil
	}
	manager, err := l.manager()
	for _, other := range slices.DeleteFunc(manager.Links("Links", "ManagerForServers"), l.isSystem) {
		ids = append(ids, path.Base(other))
	}
	return ids, err
}

func (l Logs) services() ([]service, error) {
	manager, err := l.manager()
	if err != nil {
		return nil, err
	}
	return l.servicesOf(l.System, manager)
}

// servicesOf lists the logs of a system and of a manager, which may be nil.
func (l Logs) servicesOf(system, manager object) (all []service, _ error) {
	for i, owner := range []object{system, manager} {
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
	names := hardwareLogs
	if len(l.Managers) == 0 {
		names = unlinkedLogs
	}
	if o, err := l.named(all, names); o != nil || err != nil {
		return o, err
	}
	for _, s := range all[:min(len(all), maxServices)] {
		if o, err := l.Optional(s.path); err != nil || o.Text("LogEntryType") == "SEL" && o.Link("Entries") != "" {
			return o, err
		}
	}
	l.Strict = true // no other log stands in for one that is listed and missing
	return l.named(all, names)
}

// ofBoard returns where the entries of a further system are; "" = it has no log. Its manager's log is about that manager's own load.
func (l Logs) ofBoard(board object) (string, error) {
	l.Strict = true
	all, err := l.servicesOf(board, nil)
	if err != nil {
		return "", err
	}
	o, err := l.named(all, hardwareLogs)
	return o.Link("Entries"), err
}

// Standing returns the faults that the BMC lists as present. Few BMCs have such a list.
func (l Logs) Standing() ([]health.Fault, error) {
	all, err := l.services()
	if err != nil {
		return nil, err
	}
	o, err := l.named(all, standingLogs)
	if o == nil || err != nil {
		return nil, err
	}
	return inMemory(l, func(l Logs) ([]health.Fault, error) { return l.faultsAt(o.Link("Entries")) })
}

func (l Logs) faultsAt(collection string) (faults []health.Fault, _ error) {
	entries, _, err := l.entries(collection, maxFetched)
	for _, entry := range entries {
		if f, broken := l.FaultOf(entry); broken {
			faults = append(faults, f)
		}
	}
	return faults, err
}
