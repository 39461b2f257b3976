// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"
)

// heartbeat tells the API where the agent is, and schedules the next one.
func (p *process) heartbeat() {
	m, f := p.m, p.m.farm
	m.mu.Lock()
	if m.agent != p || m.state != Agent {
		m.mu.Unlock()
		return
	}
	shown := f.shown
	if p.forged {
		shown = f.other
	}
	p.sending = true
	lost := m.fault == Silent && p.skipped < 2 && p.last != (time.Time{})
	if p.skipped++; !lost {
		p.skipped = 0
	}
	m.mu.Unlock()

	var err error
	if !lost {
		var status int
		var data []byte
		status, data, err = p.call(http.MethodPost, "/v1/heartbeat/"+p.uuid, 68, map[string]string{
			"callback_url": fmt.Sprintf("https://%s/a/%d", f.Addr(), m.index), "agent_token": p.token, "agent_version": f.cfg.Version, "agent_verify_ca": shown,
		})
		if err == nil && status != http.StatusAccepted {
			err = fmt.Errorf("status %d: %.200s", status, data)
		}
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.agent != p || m.state != Agent {
		return
	}
	p.last, p.sending = time.Now(), false
	if err != nil {
		m.note = "heartbeat: " + err.Error()
		p.plan(f.cfg.pause(between(beatLeast, 1, 2)))
		return
	}
	if !lost {
		m.note = ""
		m.beats++
		m.lastBeat = p.last
		f.beats.Add(1)
	}
	p.plan(f.cfg.pause(between(p.interval, 0.3, 0.6)))
}

func between(d time.Duration, least, most float64) time.Duration {
	return time.Duration(float64(d) * (least + (most-least)*rand.Float64()))
}

// plan sets the time of the next heartbeat; the caller holds mu.
func (p *process) plan(in time.Duration) {
	if p.beat != nil {
		p.beat.Stop()
	}
	p.due = time.Now().Add(in)
	p.beat = p.m.farm.later(in, p.heartbeat)
}

// hurry brings the next heartbeat forward, since a command has ended. Agents check every 5 s whether one has, and miss one that
// ends while a heartbeat is under way: a caller that waits for the next one then waits for minutes. The caller holds mu.
func (p *process) hurry() {
	if p.sending {
		return
	}
	turn := p.m.farm.cfg.pause(beatLeast)
	since := time.Since(p.last)
	in := turn - since%turn
	if time.Now().Add(in).Before(p.due) {
		p.plan(in)
	}
}
