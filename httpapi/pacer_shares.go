// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"fmt"
	"net/http"

	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/wire"
)

// waiterShares divides the places for watches, long polls and console viewers among projects. An eighth is kept for the system scope,
// and a project gets a place only while it holds fewer than are left for the others (A5).
type waiterShares struct {
	held  map[string]int // by project
	total int
}

// take counts a waiter of a project, or refuses it. The system scope, "", has no share.
func (s *waiterShares) take(project string, places int) error {
	if project == "" {
		return nil
	}
	if own := s.held[project]; own >= places-(places+7)/8-s.total {
		return &wire.Refusal{
			Status: http.StatusServiceUnavailable, Reason: limits.ReasonBusy,
			Text: fmt.Sprintf("This project has %d watches, console viewers and waiting requests here, which is its share: close some, or ask another conductor.", own),
		}
	}
	if s.held == nil {
		s.held = map[string]int{}
	}
	s.held[project]++
	s.total++
	return nil
}

func (s *waiterShares) release(project string) {
	if project == "" {
		return
	}
	s.total--
	if s.held[project]--; s.held[project] == 0 {
		delete(s.held, project)
	}
}
