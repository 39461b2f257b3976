// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math"
	"path"
	"slices"
	"strconv"
	"time"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// maxFetched bounds the entries that are fetched one by one, from a log that lists only links.
const maxFetched = 100

// entries returns a log's entries, oldest first, and how many it has. Of those that are only links it fetches the newest.
func (l Logs) entries(collection string, fetched int) (all []object, count int, _ error) {
	list, err := l.AllPages(collection)
	if err != nil {
		return nil, 0, err
	}
	listed := list.Objects("Members")
	all, err = l.resolve(listed, fetched)
	return all, len(listed), err
}

// resolve turns the members of a log into its entries, oldest first.
func (l Logs) resolve(listed []object, fetched int) ([]object, error) {
	all := slices.Clone(listed)
	oldestFirst(all)
	if !slices.ContainsFunc(all, isLink) {
		return all, nil
	}
	var links []string
	for _, o := range all[max(0, len(all)-fetched):] {
		links = append(links, o.Link())
	}
	return l.All(links)
}

func isLink(o object) bool { return !o.Has("Id") && !o.Has("Message") }

func idOf(o object) string { return cmp.Or(o.Text("Id"), path.Base(o.Link())) }

// oldestFirst sorts by the ids if they are numbers, because a BMC's clock may have jumped.
func oldestFirst(all []object) {
	type keyed struct {
		key   int64
		entry object
	}
	list, numbered := make([]keyed, len(all)), true
	for i, o := range all {
		id, err := strconv.ParseInt(idOf(o), 10, 64)
		list[i], numbered = keyed{id, o}, numbered && err == nil
	}
	if !numbered {
		for i, o := range all {
			list[i].key = createdAt(o).Unix()
		}
	}
	slices.SortStableFunc(list, func(a, b keyed) int { return cmp.Compare(a.key, b.key) })
	for i := range list {
		all[i] = list[i].entry
	}
}

// createdAt is zero if the BMC does not know.
func createdAt(o object) time.Time {
	at, err := time.Parse(time.RFC3339, cmp.Or(o.Text("Created"), o.Text("EventTimestamp")))
	if err != nil || at.Year() <= 1970 {
		return time.Time{}
	}
	return at.UTC()
}

// nameOf names an entry by its content: an iLO numbers its entries anew when it drops the oldest.
func nameOf(o object) string {
	h := fnv.New64a()
	_, _ = fmt.Fprintln(h, o.Text("Created"), o.Text("Message"), o.Text("MessageId"), o.Text("SensorNumber"), o.Text("EntryCode")) // it cannot fail
	return strconv.FormatUint(h.Sum64(), 36)
}

// printOf identifies the present state of an entry, which changes when the BMC counts a repetition or somebody marks it.
func printOf(o object) health.Print {
	h := fnv.New32a()
	_, _ = fmt.Fprintln(h, nameOf(o), o.Text("Oem", "Hpe", "Count"), o.Text("Oem", "Hpe", "Updated"), isMarked(o)) // it cannot fail
	at, _ := time.Parse(time.RFC3339, cmp.Or(o.Text("Created"), o.Text("EventTimestamp")))                         // zero = unknown
	return health.Print{Digest: h.Sum32(), At: at.Unix()}
}

// Oldest names the oldest entry of a log service; "" = it has none.
func (l Logs) Oldest(service object) (string, error) {
	return inMemory(l, func(l Logs) (string, error) { return l.readOldest(service) })
}

func (l Logs) readOldest(service object) (string, error) {
	list, err := l.AllPages(service.Link("Entries"))
	all := list.Objects("Members")
	if err != nil || len(all) == 0 {
		return "", err
	}
	if oldestFirst(all); isLink(all[0]) {
		all[0], err = l.Optional(all[0].Link())
	}
	return nameOf(all[0]), err
}

// Events returns the newest entries of a log service, oldest first; limit 0 = all.
func (l Logs) Events(service object, limit int) (node.Events, error) {
	return inMemory(l, func(l Logs) (node.Events, error) { return l.readEvents(service, cmp.Or(limit, math.MaxInt)) })
}

func (l Logs) readEvents(service object, limit int) (node.Events, error) {
	all, count, err := l.entries(service.Link("Entries"), min(limit, maxFetched))
	if err != nil {
		return node.Events{}, err
	}
	var out node.Events
	if left := min(count, limit) - len(all); left > 0 {
		out.Missing = []string{fmt.Sprintf("%d older events: the BMC needs a request for each", left)}
	}
	for _, o := range all[max(0, len(all)-limit):] {
		out.All = append(out.All, eventOf(o))
	}
	return out, nil
}

func eventOf(o object) node.Event {
	const systemEvent = 2
	e := node.Event{
		Name: resource.Clip(idOf(o)), Time: createdAt(o), Record: systemEvent, Type: resource.Clip(classOf(o)), Text: resource.Clip(node.MaskURLs(o.Text("Message"))),
		Severity: cmp.Or(rate(o).severity, node.HealthOK), Deassert: o.Text("EntryCode") == "Deassert",
	}
	if id, err := strconv.ParseUint(e.Name, 10, 16); err == nil {
		e.ID = uint16(id)
	}
	if number, ok := o.Number("SensorNumber"); ok && number >= 0 && number <= math.MaxUint8 {
		e.Sensor = fmt.Sprintf("0x%x", int(number))
	}
	return e
}
