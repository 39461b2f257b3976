// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"

	"ferrite/client"
	"ferrite/fleet/enroll"
	"ferrite/internal/ctxtime"
)

// enrollTries, a second apart, outlast an election and a takeover.
const enrollTries = 8

// createWithRetries repeats create while the cluster answers 503. Such a request may have taken effect, so the client chooses the
// node's UUID and reads what exists before each new try.
func (e *enrollment) createWithRetries(ctx context.Context, api *client.Client, m *enroll.Machine) (string, error) {
	id, _ := m.Body["uuid"].(string)
	if m.UUID != "" {
		id = m.UUID
	} else if id == "" {
		id = uuid.NewString()
		m.Body["uuid"] = id
	}
	end, err := e.create(ctx, api, m)
	for try := 1; try < enrollTries && client.Status(err) == http.StatusServiceUnavailable; try++ {
		if !ctxtime.Sleep(ctx, time.Second) {
			return "", err
		}
		if err = skipExisting(ctx, api, m, id); err == nil {
			end, err = e.create(ctx, api, m)
		}
	}
	return end, err
}

// skipExisting removes from a machine's plan what an earlier try has created.
func skipExisting(ctx context.Context, api *client.Client, m *enroll.Machine, id string) error {
	ports, err := api.Ports(ctx, id)
	if client.Status(err) == http.StatusNotFound {
		return nil
	} else if err != nil {
		return err
	}
	m.UUID = id
	m.Ports = slices.DeleteFunc(m.Ports, func(wanted map[string]any) bool {
		return slices.ContainsFunc(ports, func(p *client.Port) bool { return p.Address == wanted["address"] })
	})
	return nil
}

// enrollHint says how many of the failed machines have a node nevertheless, and how to finish them.
func enrollHint(failed []string, machines map[string]*enroll.Machine) string {
	created := 0
	for _, name := range failed {
		if m := machines[name]; m.UUID != "" && m.Origin == nil {
			created++
		}
	}
	if created == 0 {
		return ""
	}
	return fmt.Sprintf(`the node exists for %d of them: correct the cause and repeat this command, which with --wait also replaces a refused login ("ferrite node set" changes an address)`, created)
}
