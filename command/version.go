// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"errors"
	"strings"
)

// ErrOlderOwner is the cause of a refusal by an owner whose version lacks the request.
var ErrOlderOwner = errors.New("nothing was done, try again after that conductor is upgraded or drained")

// UnknownRequest reports whether an error text is DecodeRequest's refusal of a name. Version 0.1.0 marks it in no other way.
func UnknownRequest(text string) bool {
	return strings.HasPrefix(text, `a request "`) && strings.Contains(text, "from another conductor is not known here")
}
