// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node/inventory/health"
)

// isLost reports whether the BMC has given no answer, so that further requests would only add to its trouble.
func isLost(err error) bool { return err != nil && resource.Status(err) == 0 }

// News reads what the machine's logs have gained since a position. It fails if the main log cannot be read.
func (l Logs) News(from health.Position) (health.News, error) {
	news, err := l.mainNews(from)
	if err != nil {
		return health.News{}, err
	}
	news.Troubled = hasBadSummary(l.System)
	boards, listed := from.Boards, from.Listed
	if !listed || from.Thorough {
		boards, err = l.findBoards(from.Boards)
		listed = err == nil
		if !listed {
			boards, news.Gaps = from.Boards, []health.Gap{{What: "further systems", Reason: err.Error()}}
		}
	}
	news.Position.Boards, news.Position.Listed = slices.Clone(boards), listed
	for i := 0; i < len(boards) && !isLost(err); i++ {
		at := &news.Position.Boards[i]
		err = l.addBoard(&news, at, from.Thorough)
		if err != nil {
			news.Gaps = append(news.Gaps, health.Gap{What: "baseboard", Reason: err.Error()})
			news.Position.Listed = false // it may have moved
		}
	}
	return news, nil
}

// hasBadSummary reports whether a system shows a fault of its processors or memory, which its own status may leave out.
func hasBadSummary(system object) bool {
	return slices.ContainsFunc([]string{"ProcessorSummary", "MemorySummary"}, func(name string) bool {
		status := system.Object(name, "Status")
		return health.Severity(status.Text("Health"))+health.Severity(status.Text("HealthRollup")) != ""
	})
}

func (l Logs) mainNews(from health.Position) (health.News, error) {
	if from.Path != "" {
		if news, err := l.newsAt(from); !resource.Absent(err) { // a firmware update may move the log
			return news, err
		}
	}
	service, err := l.Hardware()
	switch {
	case err != nil:
		return health.News{}, err
	case service == nil && from.Known:
		return health.News{}, errors.New("the BMC no longer lists the log " + from.Path)
	case service == nil:
		return health.News{Absent: true}, nil
	case service.Link("Entries") == from.Path: // it was only missing for a moment, or still is
		return l.newsAt(from)
	}
	return l.newsAt(health.Position{Path: service.Link("Entries")})
}

// findBoards lists the further systems and their logs. Those that are known keep their positions.
func (l Logs) findBoards(known []health.Position) (all []health.Position, _ error) {
	boards, err := l.Boards()
	if err != nil {
		return nil, err
	}
	if len(boards) > health.MaxBoards {
		return nil, errors.New("the machine has more systems than can be watched")
	}
	for _, board := range boards {
		at := health.Position{System: board.Link()}
		at.Path, err = l.ofBoard(board)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(known, func(p health.Position) bool { return p.System == at.System && p.Path == at.Path }); i >= 0 {
			at = known[i]
		}
		all = append(all, at)
	}
	return all, nil
}

// addBoard adds the status and the news of a further system, and moves its position.
func (l Logs) addBoard(news *health.News, at *health.Position, thorough bool) error {
	strict := l.Reader
	strict.Strict = true
	board, err := strict.Optional(at.System)
	if err != nil {
		return err
	}
	if board.Action("ComputerSystem.Reset") != "" { // it is a machine of its own, which had hidden its actions during a boot
		news.Position.Listed = false
		return nil
	}
	severity := cmp.Or(health.Severity(board.Text("Status", "Health")), health.Severity(board.Text("Status", "HealthRollup")))
	news.Troubled = news.Troubled || severity != "" || hasBadSummary(board)
	if at.Path == "" {
		return nil
	}
	from := *at
	from.Thorough = thorough
	own, err := l.newsAt(from)
	if err != nil {
		return err
	}
	for _, e := range own.Entries {
		e.OnBoard = true
		news.Entries = append(news.Entries, e)
	}
	*at = own.Position
	at.System = from.System
	return nil
}

// newsAt reads one log.
func (l Logs) newsAt(from health.Position) (health.News, error) {
	return inMemory(l, func(l Logs) (health.News, error) { return l.readNews(from) })
}

func (l Logs) readNews(from health.Position) (health.News, error) {
	if unchanged, err := l.isUnchanged(from); unchanged || err != nil {
		return health.News{Position: from}, err
	}
	list, err := l.AllPages(from.Path)
	if err != nil {
		return health.News{}, err
	}
	listed := list.Objects("Members")
	all, err := l.resolve(listed, maxFetched)
	if err != nil {
		return health.News{}, err
	}
	news := health.News{Position: health.Position{Known: true, Path: from.Path, Count: len(listed), Inferred: true}}
	if len(all) > 0 {
		news.Position.Newest = nameOf(all[len(all)-1])
	}
	followers, gone := health.After(all, from, nameOf)
	news.Cleared = gone && len(listed) < from.Count
	fresh := l.compare(all, from, &news.Position)
	if from.Seen == nil { // the log is new, or release 0.4.0 has stored the position
		fresh = followers
	}
	if !from.Inferred { // an earlier release has passed over these, so they may be years old
		fresh = slices.DeleteFunc(slices.Clone(fresh), isInferred)
	}
	news.Entries, err = l.entriesOf(fresh, all)
	if err != nil {
		return health.News{}, err
	}
	isAsBefore := news.Position.Count == from.Count && news.Position.Newest == from.Newest
	if from.Thorough && from.Seen != nil && isAsBefore { // a stamp that no longer fits only costs a whole reading, which replaces it
		news.Position.Query, news.Position.Stamp = from.Query, from.Stamp
	} else {
		news.Position.Query, news.Position.Stamp = l.chooseStamp(from.Path, listed)
	}
	return news, nil
}

// isUnchanged compares the stamp. A BMC that refuses its page has the whole log read, with an error of its own.
func (l Logs) isUnchanged(from health.Position) (bool, error) {
	isComplete := from.Seen != nil && from.Inferred
	if from.Stamp == "" || !isComplete || from.Thorough {
		return false, nil
	}
	var stamp string
	page, err := l.Get(from.Path + from.Query)
	if err == nil && !page.IsError() {
		stamp, err = l.stampOf(page)
	}
	if isLost(err) {
		return false, err
	}
	return stamp == from.Stamp, nil
}

// compare returns the entries about health that a position lacks, and puts all of them into the next one.
func (l Logs) compare(all []object, from health.Position, next *health.Position) (fresh []object) {
	var concerning []object
	var prints []health.Print
	for _, o := range all {
		if concerns(o) {
			concerning, prints = append(concerning, o), append(prints, printOf(o))
		}
	}
	indexes, seen := cmp.Or(from.Seen, &health.EntrySet{}).Next(prints)
	next.Seen = &seen
	for _, i := range indexes {
		fresh = append(fresh, concerning[i])
	}
	return fresh
}

// entriesOf describes the fresh ones among all entries of a log.
func (l Logs) entriesOf(fresh, all []object) ([]health.Entry, error) {
	if len(fresh) == 0 {
		return nil, nil
	}
	neighbours, err := l.Neighbours()
	if err != nil {
		return nil, err
	}
	// A mark ends a problem only if it is on the last entry about it. Marks come first, so that they hide no error that has arrived with them.
	var marks, others []health.Entry
	var lastIsMarked map[string]bool
	for _, o := range fresh {
		e, is := l.entryOf(o)
		isForeign := slices.ContainsFunc(strings.Split(originOf(o), "/"), func(id string) bool { return slices.Contains(neighbours, id) })
		switch {
		case !is || isForeign:
		case !isMarked(o):
			others = append(others, e)
		default:
			if lastIsMarked == nil {
				lastIsMarked = l.marksByID(all)
			}
			if lastIsMarked[e.ID] {
				marks = append(marks, e)
			}
		}
	}
	return append(marks, others...), nil
}

// marksByID reports for each fault whether the last entry about it is marked.
func (l Logs) marksByID(all []object) map[string]bool {
	marked := map[string]bool{}
	for _, o := range all {
		if e, is := l.entryOf(o); is {
			marked[e.ID] = isMarked(o)
		}
	}
	return marked
}
