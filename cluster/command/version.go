// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"errors"
	"strings"

	"ferrite/node"
)

// ErrOlderOwner is the cause of a refusal by an owner whose version lacks the request.
var ErrOlderOwner = errors.New("nothing was done, try again after that conductor is upgraded or drained")

// UnknownRequest reports whether an error text is DecodeRequest's refusal of a name. Version 0.1.0 marks it in no other way.
func UnknownRequest(text string) bool {
	return strings.HasPrefix(text, `a request "`) && strings.Contains(text, "from another conductor is not known here")
}

// inTransition returns the field of that name. Conductors up to 0.3.0 mark this refusal only by its text.
func (e *wireError) inTransition() bool {
	if e.InTransition != nil {
		return *e.InTransition
	}
	return e.Kind == node.Conflict && strings.HasSuffix(e.Text, "while a state transition is in progress.")
}
