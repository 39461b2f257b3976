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
	"ferrite/inventory/health"
	"ferrite/node"
)

// maxFetched bounds the entries that are fetched one by one, from a log that lists only links.
const maxFetched = 100

// entries returns a log's entries, oldest first, and how many it has. Of those that are only links it fetches the newest.
func (l Logs) entries(collection string, fetched int) (all []object, count int, _ error) {
	list, err := l.AllPages(collection)
	if err != nil {
		return nil, 0, err
	}
	all = list.Objects("Members")
	count = len(all)
	oldestFirst(all)
	if !slices.ContainsFunc(all, isLink) {
		return all, count, nil
	}
	var links []string
	for _, o := range all[max(0, count-fetched):] {
		links = append(links, o.Link())
	}
	all, err = l.All(links)
	return all, count, err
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

// stamp asks for one entry and the count, which together change with each new entry, in whichever order the BMC lists them. It is ""
// if the answer shows less.
func (l Logs) stamp(collection string) (stamp string, count int) {
	page, _ := l.Get(collection + "?$top=1") // the whole log is read then, with its own error
	total, _ := page.Number("Members@odata.count")
	members := page.Objects("Members")
	if total < 2 || len(members) == 0 || isLink(members[0]) { // some count only the entries of the page
		return "", 0
	}
	return fmt.Sprint(total, " ", nameOf(members[0]), " ", nameOf(members[len(members)-1])), int(min(total, math.MaxInt32))
}

// News reads what the hardware's log has gained since a position.
func (l Logs) News(from health.Position) (health.News, error) {
	if from.Path != "" {
		if news, err := l.newsAt(from.Path, from); !resource.Absent(err) { // a firmware update may move the log
			return news, err
		}
	}
	service, err := l.Hardware()
	if service == nil || err != nil {
		return health.News{Absent: true}, err
	}
	return l.newsAt(service.Link("Entries"), health.Position{})
}

func (l Logs) newsAt(collection string, from health.Position) (health.News, error) {
	stamp, counted := l.stamp(collection)
	if stamp != "" && stamp == from.Stamp {
		return health.News{Position: from}, nil
	}
	all, count, err := l.entries(collection, maxFetched)
	if err != nil {
		return health.News{}, err
	}
	news := health.News{Position: health.Position{Known: true, Path: collection, Count: count}}
	if counted == count {
		news.Position.Stamp = stamp
	}
	if len(all) > 0 {
		news.Position.Newest = nameOf(all[len(all)-1])
	}
	fresh, cleared := health.After(all, from, nameOf)
	news.Cleared = cleared && count < from.Count
	for _, o := range fresh {
		if e, concerns := l.entryOf(o); concerns {
			news.Entries = append(news.Entries, e)
		}
	}
	return news, nil
}

// Oldest names the oldest entry of a log service; "" = it has none.
func (l Logs) Oldest(service object) (string, error) {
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
	limit = cmp.Or(limit, math.MaxInt)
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
		Severity: cmp.Or(health.Severity(o.Text("Severity")), node.HealthOK), Deassert: o.Text("EntryCode") == "Deassert",
	}
	if id, err := strconv.ParseUint(e.Name, 10, 16); err == nil {
		e.ID = uint16(id)
	}
	if number, ok := o.Number("SensorNumber"); ok && number >= 0 && number <= math.MaxUint8 {
		e.Sensor = fmt.Sprintf("0x%x", int(number))
	}
	return e
}
