// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"testing"

	"ferrite/node"
)

// Any project can name a BMC with a wrong password. That must not stop the readings under a login that works.
func TestLoginsThatNeverWorkedDoNotStopOneThatDoes(t *testing.T) { // A6
	for _, worked := range []bool{false, true} {
		b := onTable(t, nil)
		good := b.peer(1)
		b.sh.forget(good.r)
		good.r.lastUse, good.r.letIn = 0, 1
		b.advance(node.RefusalWindow)
		for _, p := range []*peer{good.sibling("one"), good.sibling("two")} {
			if worked { // then the BMC's passwords have changed, and the next refusal may lock it
				p.r.letIn = 1
			}
			p.poll()
			p.refuseUser()
			b.wire.sent = nil
		}
		if good.poll(); (b.openRequests() == 0) != worked {
			t.Errorf("the refused logins had worked: %t; wanted the reading held back only then", worked)
		}
	}
}
