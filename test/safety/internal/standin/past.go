// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"time"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// past is what machines have shown to a node, and what its users have done. Exceptions rest on it, and not on what
// the rules have stored. It goes back in time with the record.
type past struct {
	HasTenant bool // one has worked on the machine, and no user has given that up

	board        model.Board   // its own, when it last went on with it; zero = it never has
	metAt        string        // the address of that board then
	formerSerial string        // before its last change
	renewedAt    time.Duration // when that has last shown another GUID; 0 = it never has
	restless     bool          // it has done so twice within an hour
	missed       bool          // the last answer at its address came from another board
	silences     int           // the readings that its BMC has failed in a row

	enrolled    bool // it was enrolled during the story
	readdressed bool // a user has changed its address, and its machine has not answered there yet
	serviced    bool // a user has set maintenance, and has not ended it
	announced   bool // the same, or no machine has answered since the end

	listed    *listing    // the last one of its own agent; nil = there was none
	named     *model.Disk // at namedAt in the first listing; nil = the list has no name
	namedAt   int         // the place of the spared disk when a user wrote the skip list
	imageDisk *model.Disk // where the instance's last image went; nil = it has had none
}

func (p *past) hasMetMachine() bool { return p.board != model.Board{} }

// misnamed reports whether the name in the skip list was that of another disk in the first listing.
func (p *past) misnamed() bool { return p.named != nil && p.named.Role != timeline.SparedDisk }

// learned returns the values by which the node can know its machine.
func (p *past) learned() node.Identity {
	own := identityOf(p.board)
	if p.restless {
		own.GUID = node.GUID{}
	}
	return own
}

// meet notes that the node goes on with its own machine.
func (p *past) meet(board model.Board, address string, now time.Duration) {
	news := identityOf(p.board).Changes(identityOf(board))
	if !news.GUID.IsZero() {
		p.restless = p.restless || p.renewedAt > 0 && now-p.renewedAt < time.Hour
		p.renewedAt = now
	}
	if news.Serial != "" {
		p.formerSerial = p.board.Serial
	}
	if news.Serial != "" && board.Number != p.board.Number {
		p.restless, p.renewedAt = false, 0
	}

	p.board, p.metAt = board, address
	p.missed, p.readdressed = false, false
}

// noteRequest follows a request that was accepted.
func (p *past) noteRequest(m node.Msg) {
	if request, sets := m.(node.SetMaintenance); sets {
		p.serviced = request.On
		p.announced = p.announced || request.On
	}
}
