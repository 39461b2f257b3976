// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"

	"github.com/bougou/go-ipmi/pkg/command/storage"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

type selRecord = [selEntry]byte

// News reads the System Event Log from a position.
func (d driver) News(ctx context.Context, n *node.Node, from health.Position) (health.News, error) {
	ask, k, err := d.asking(ctx, n, "sel list", spareBusy)
	if err != nil {
		return health.News{}, err
	}
	news, fresh, err := readNews(ask, from)
	if err != nil {
		return health.News{}, asBMCError(k, "sel list", err)
	}
	news.Full = news.Full || endsFull(news.Position)
	if len(fresh) > 0 {
		names := d.sensorNames(k)
		for _, record := range fresh {
			if e, concerns := entryOf(record, names); concerns {
				news.Entries = append(news.Entries, e)
			}
		}
	}
	return news, nil
}

// readNews returns the records after a position, with as few commands as the BMC allows.
func readNews(ask asker, from health.Position) (news health.News, fresh []selRecord, _ error) {
	var info storage.GetSELInfoResponse
	if err := ask.call(&storage.GetSELInfoRequest{}, &info); rmcp.RefusedWith(err, 0xc1) {
		return health.News{Absent: true, Position: from}, nil, nil
	} else if err != nil {
		return news, nil, err
	}
	news.Full = info.OperationSupport.Overflow && info.FreeBytes < selEntry // a log that overwrites its oldest entries loses no new ones
	news.Position = health.Position{Known: true, Count: int(info.Entries)}
	if added := uint32(info.RecentAdditionTime.Unix()); !eventTime(added).IsZero() {
		news.Position.Stamp = fmt.Sprintf("%d %x %x", info.Entries, added, uint32(info.RecentEraseTime.Unix()))
	}
	switch {
	case info.Entries == 0:
		news.Cleared = from.Count > 0
		return news, nil, nil
	case news.Position.Stamp != "" && news.Position.Stamp == from.Stamp:
		news.Position = from
		return news, nil, nil
	}
	_, newest, err := readEvent(ask, lastRecord)
	if err != nil && !isRecordError(err) {
		return news, nil, err
	}
	if news.Position.Newest = recordName(newest); err == nil && (!from.Known || news.Position.Newest == from.Newest) {
		return news, nil, nil
	}
	if fresh = follow(ask, from, newest); err == nil && fresh != nil {
		return news, fresh, nil
	}
	all, missing, err := readEvents(ask, 0)
	if err != nil || len(all) == 0 {
		return news, nil, cmp.Or(err, fmt.Errorf("%w: the log has %d events, and shows none", errMalformed, info.Entries))
	}
	news.Position.Newest = recordName(all[len(all)-1])
	fresh, news.Cleared = health.After(all, from, recordName)
	news.Cleared = news.Cleared && len(missing) == 0
	return news, fresh, nil
}

// endsFull reports whether the newest record of a log says that it is full. Not every BMC also sets the flag of an overflow.
func endsFull(at health.Position) bool {
	newest, _ := hex.DecodeString(at.Newest) // recordName has written it
	if len(newest) != selEntry {
		return false
	}
	const deasserted = 0x80
	return newest[2] < oemTimed && newest[12]&deasserted == 0 && codeOf(selRecord(newest)) == logIsFull
}

// recordName is a record's whole content, because a cleared log uses its numbers again.
func recordName(r selRecord) string { return hex.EncodeToString(r[:]) }

// follow reads from the record at a position to the newest. It returns nil if that record is gone or the links do not lead there.
func follow(ask asker, from health.Position, newest selRecord) (fresh []selRecord) {
	known, _ := hex.DecodeString(from.Newest)
	if len(known) != selEntry {
		return nil
	}
	next, record, err := readEvent(ask, binary.LittleEndian.Uint16(known))
	if err != nil || record != selRecord(known) {
		return nil
	}
	for seen := map[uint16]bool{0: true, lastRecord: true}; !seen[next] && len(fresh) < maxEvents; {
		seen[next] = true
		if next, record, err = readEvent(ask, next); err != nil {
			return nil
		}
		if fresh = append(fresh, record); record == newest {
			return fresh
		}
	}
	return nil
}
