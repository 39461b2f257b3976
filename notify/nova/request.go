// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"ferrite/internal/openstack"
)

// event is one of Nova's external events.
type event struct {
	Name   string `json:"name"`
	Server string `json:"server_uuid"`
	Tag    string `json:"tag"`
}

// tell sends all records in one request.
func (c *Caller) tell(ctx context.Context, batch []waiting) ([]verdict, error) {
	events := make([]event, len(batch))
	for i, w := range batch {
		events[i] = event{"power-update", w.Server, w.Tag}
	}
	var answer struct {
		Events []verdict `json:"events"`
	}
	err := c.nova.Try(ctx, openstack.Call{
		Method: http.MethodPost, Path: "os-server-external-events", Body: map[string]any{"events": events},
		Header: http.Header{
			"X-OpenStack-Nova-API-Version": {openstack.Compute.Microversion},
			"X-Openstack-Request-Id":       {requestID(batch)},
			"X-Idempotency-Key":            nil, // it is not sent, and lets net/http retry on a kept connection that the server has just closed
		},
	}, &answer)
	if err == nil && answer.Events == nil { // Nova repeats each event
		err = openstack.ErrGarbled
	}
	return answer.Events, err
}

// faults are the names under which Nova's API wraps a refusal. A proxy's page has none, and keystonemiddleware's 401 is an "error".
var faults = []string{"badRequest", "forbidden", "itemNotFound", "badMethod", "conflictingRequest", "overLimit", "badMediaType", "computeFault"}

// refusedByNova reports whether Nova itself has refused a request for good. Any other failure says nothing about the updates.
func refusedByNova(err error) bool {
	e, ok := errors.AsType[*openstack.Error](err)
	return ok && slices.Contains(faults, e.Wrapper) && !openstack.Temporary(err)
}

// requestID is the global request id: of the request that caused the only event, or one made from the first.
func requestID(batch []waiting) string {
	if len(batch) == 1 && batch[0].Request != "" {
		return batch[0].Request
	}
	return "req-" + batch[0].id
}
