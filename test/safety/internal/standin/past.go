// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"ferrite/test/safety/internal/model"
	"ferrite/test/safety/internal/timeline"
)

// past is what machines have shown to a node, and what its users have done. The checks rest on it, and not on what
// the rules have stored. It goes back in time with the record.
type past struct {
	board       model.Board // with which it has last gone on; zero = it never has
	readdressed bool        // a user has changed its address, and it has not gone on with a machine there yet
	mistaken    bool        // it has taken another machine, or that machine's agent, for its own

	listed    *listing      // the last one of its own agent; nil = there was none
	named     []*model.Disk // at namedAt in each listing; nil = the list has no name
	namedAt   int           // the place of the spared disk when a user wrote the skip list
	imageDisk *model.Disk   // where the instance's last image went; nil = it has had none
}

func (p *past) hasMetMachine() bool { return p.board != model.Board{} }

// misnamed reports whether the name in the skip list was that of another disk in the first listing.
func (p *past) misnamed() bool { return p.named != nil && p.named[0].Role != timeline.SparedDisk }
