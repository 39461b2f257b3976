// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"context"
	"log/slog"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"ferrite/notify"
)

// The bounds of the sensor data that waits for the broker.
const (
	relayBytes    = 32 << 20
	relayMessages = 8192
)

// Relay sends sensor data in the background, so that the broker delays neither the readings nor NATS.
type Relay struct {
	out     *notify.Casual
	waiting chan []notify.Packet
	room    *semaphore.Weighted // in bytes
	dropped atomic.Uint64
}

// NewRelay sends over a bus that nobody else uses. Run starts it.
func NewRelay(bus notify.Bus, log *slog.Logger) *Relay {
	return &Relay{
		out:     notify.NewCasual(bus, Name, log),
		waiting: make(chan []notify.Packet, relayMessages),
		room:    semaphore.NewWeighted(relayBytes),
	}
}

// Offer takes the packets of one message without waiting. It drops them if there is no room.
func (r *Relay) Offer(packets []notify.Packet) {
	if !r.room.TryAcquire(sizeOf(packets)) {
		r.dropped.Add(1)
		return
	}

	select {
	case r.waiting <- packets:
	default:
		r.room.Release(sizeOf(packets))
		r.dropped.Add(1)
	}
}

// Run sends until ctx ends.
func (r *Relay) Run(ctx context.Context) error {
	context.AfterFunc(ctx, r.out.Close) // at once, even during a send
	defer r.out.Close()

	for {
		select {
		case <-ctx.Done():
			return nil
		case packets := <-r.waiting:
			if !r.out.Send(packets) {
				r.dropped.Add(1)
			}
			r.room.Release(sizeOf(packets))
		}
	}
}

// Dropped counts the messages that did not reach the broker.
func (r *Relay) Dropped() uint64 { return r.dropped.Load() }

func sizeOf(packets []notify.Packet) (bytes int64) {
	for _, p := range packets {
		bytes += int64(len(p.Body))
	}
	return bytes
}
