// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"maps"
	"slices"
	"time"

	"github.com/bougou/go-ipmi/pkg/types"

	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
)

// maxInterrupted bounds the BMCs whose interrupted walks are kept, each with up to maxImage bytes.
const maxInterrupted = 512

// sdrProgress is the answers of a walk through a BMC's sensor records. A walk takes hundreds of commands, so a slow BMC may never finish
// one in time. The next walk then gets these answers without asking.
type sdrProgress struct {
	stamp   sdrStamp
	began   time.Time
	answers map[string][]byte // by record, offset and length
	bytes   int
}

// resume takes the interrupted walk of a BMC whose records are unchanged, or begins one.
func (m *repositories) resume(k engine.BMC, stamp sdrStamp) *sdrProgress {
	m.mu.Lock()
	defer m.mu.Unlock()
	p := m.interrupted[k]
	delete(m.interrupted, k)
	if p == nil || p.stamp != stamp || p.isStale() {
		return &sdrProgress{stamp: stamp, began: time.Now(), answers: map[string][]byte{}}
	}
	return p
}

func (p *sdrProgress) isStale() bool { return time.Since(p.began) >= rememberFor }

// interrupt keeps a walk that has failed.
func (m *repositories) interrupt(k engine.BMC, p *sdrProgress) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.interrupted == nil {
		m.interrupted = map[engine.BMC]*sdrProgress{}
	}
	maps.DeleteFunc(m.interrupted, func(_ engine.BMC, old *sdrProgress) bool { return old.isStale() })
	if len(p.answers) > 0 && len(m.interrupted) < maxInterrupted {
		m.interrupted[k] = p
	}
}

// remembering returns an asker that adds to the progress, and uses each answer of an earlier walk once. A part that the walk asks for
// again was not good, so that question goes to the BMC.
func (p *sdrProgress) remembering(ask asker) asker {
	earlier := maps.Clone(p.answers)
	return func(q rmcp.Request) ([]byte, error) {
		command := types.Command{NetFn: types.NetFn(q.NetFn), ID: q.Cmd}.Key()
		if command != types.CommandGetSDR.Key() && command != types.CommandGetDeviceSDR.Key() {
			return ask(q)
		}
		part := string(q.Data[2:]) // after the reservation
		if data, known := earlier[part]; known {
			delete(earlier, part)
			return data, nil
		}
		data, err := ask(q)
		if err == nil && p.bytes+len(data) <= maxImage {
			p.answers[part], p.bytes = slices.Clone(data), p.bytes+len(data)
		}
		return data, err
	}
}
