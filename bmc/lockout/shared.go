// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package lockout

import (
	"sync"
	"time"
)

// freshFor is how long a refusal answers for the other machines of a controller.
const freshFor = time.Minute

// Shared lets the refusal of a user's request answer for one request of each machine with that login. So a command for
// a whole chassis costs one try, and its repetition gets another. A nil Shared answers for none.
type Shared struct {
	requests sync.Map // by machine
}

// Answers reports whether a request takes the refusal, which has some age, in place of its own try.
func (s *Shared) Answers(machine, request any, age time.Duration) bool {
	if s == nil || request == nil {
		return false
	}
	if age < freshFor {
		s.requests.LoadOrStore(machine, request)
	}
	answered, _ := s.requests.Load(machine)
	return answered == request
}
