// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"log/slog"
	"sync/atomic"
	"time"
)

// Rejections counts the messages that were not repeated for a queue that rejected them. Buses may share it.
type Rejections struct {
	count  atomic.Uint64
	warned atomic.Int64 // Unix minute of the last warning
}

// Count returns their number.
func (r *Rejections) Count() uint64 { return r.count.Load() }

// add warns at most once a minute, because a queue that nobody reads stays full.
func (r *Rejections) add(log *slog.Logger, key string) {
	total := r.count.Add(1)

	minute := time.Now().Unix() / 60
	if r.warned.Swap(minute) != minute {
		log.Warn("a queue of RabbitMQ rejects messages and misses them (rabbitmq_skip_rejected): check whether it is full",
			"routing_key", key, "total", total)
	}
}
