// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"strings"
	"time"
)

// expandRest is how long $expand is not sent after it has hung. Among the facts, that would be forgotten with each missing resource.
const expandRest = 24 * time.Hour

// ErrExpandHangs ends a request with $expand before it is sent.
var ErrExpandHangs = errors.New("the BMC does not answer $expand")

func (x *exchange) expands() bool { return strings.Contains(x.Target, "?$expand=") }

func (h *host) expandHangs() bool {
	hung := h.expandHung.Load()
	return hung != nil && time.Since(*hung) < expandRest
}
