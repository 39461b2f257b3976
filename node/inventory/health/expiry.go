// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"slices"
	"time"

	"ferrite/node"
)

// Expiry is the Unix time at which a BMC's verified certificate ends, once its renewal is due; 0 = none is due.
type Expiry uint32

// expiryID names its problem. Stored problems have it with the source FromContact.
const expiryID = "certificate"

// Notice returns the text of the problem; "" = there is none.
func (e Expiry) Notice() string {
	if e == 0 {
		return ""
	}
	return "New connections fail from " + time.Unix(int64(e), 0).UTC().Format("2006-01-02 15:04") + " UTC on."
}

func (p Problem) isExpiry() bool { return p.Source == FromContact && p.ID == expiryID }

// ContactProblems returns whether the record lists failed readings, and the Notice of the Expiry that it lists.
func (r Record) ContactProblems() (fails bool, notice string) {
	for _, p := range r.OpenProblems() {
		if p.isExpiry() {
			notice = p.Text
		} else if p.Source == FromContact {
			fails = true
		}
	}
	return fails, notice
}

// expiry applies a changed Expiry at once.
func (t *tracker) expiry(e Expiry) {
	t.endFrom(FromContact, (*Problem).isExpiry)
	if e == 0 {
		return
	}

	t.all = slices.DeleteFunc(t.all, Problem.isExpiry)
	t.see(FromContact, Fault{
		ID: expiryID, Kind: BMC, Condition: "needs a new certificate", Severity: node.HealthWarning, Text: e.Notice(),
	})
}
