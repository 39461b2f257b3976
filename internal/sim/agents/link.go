// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// Link is a network link that downloads share. Those that send pieces of one size get equal shares.
type Link struct {
	Mbit float64 // a second; 0 = no limit

	mu   sync.Mutex // guards free
	free time.Time  // when all pieces so far have passed
}

// Carry waits until a piece has passed, after those before it. It returns false if ctx ends first.
func (l *Link) Carry(ctx context.Context, bytes int) bool {
	if l.Mbit == 0 {
		return true
	}
	l.mu.Lock()
	if now := time.Now(); l.free.Before(now) {
		l.free = now
	}
	l.free = l.free.Add(time.Duration(float64(bytes) * 8 / l.Mbit * float64(time.Microsecond)))
	passed := l.free
	l.mu.Unlock()
	return ctxtime.Sleep(ctx, time.Until(passed))
}

// linkReader reads a machine's download through the farm's link, until the machine is switched off or reset.
type linkReader struct {
	m    *machine
	life int
	body io.Reader
}

func (m *machine) throughLink(body io.Reader) io.Reader {
	m.mu.Lock()
	defer m.mu.Unlock()
	return &linkReader{m: m, life: m.life, body: body}
}

func (r *linkReader) Read(p []byte) (int, error) {
	n, err := r.body.Read(p)
	passed := r.m.farm.link.Carry(r.m.farm.ctx, n)
	r.m.mu.Lock()
	defer r.m.mu.Unlock()
	if !passed || r.m.life != r.life {
		return 0, errors.New("the machine has stopped")
	}
	return n, err
}

// loadFile downloads a file that the machine boots, if the link has a limit.
func (m *machine) loadFile(where string) error {
	if m.farm.link.Mbit == 0 {
		return nil
	}
	req, err := http.NewRequestWithContext(m.farm.ctx, http.MethodGet, where, nil)
	if err != nil {
		return err
	}
	res, err := m.farm.client.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return errors.New(res.Status)
	}
	_, err = io.Copy(io.Discard, m.throughLink(res.Body))
	return err
}
