// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"runtime"

	"ferrite/internal/host/gcburst"
	"ferrite/persistence/state"
)

// batchBytes is how much of a backup one goroutine decodes.
const batchBytes = 128 << 10

// workers is how many batches, or large values, are worked on at once. More would only wait for the reader.
func workers() int { return min(runtime.GOMAXPROCS(0), 8) }

// pair is a key of a storage with its value.
type pair struct {
	key, value []byte
	record     *state.Stored // with its Value, if the key is a record's and err is nil
	err        error         // why the record cannot be decoded
}

func decodePair(codec *state.Codec, key, value []byte) pair {
	p := pair{key: key, value: value}
	if len(key) == 0 || key[0] != state.KeyRecord {
		return p
	}
	k, err := state.ParseRecordKey(key)
	var body []byte
	if err == nil {
		p.record, body, err = state.DecodeRecord(k, value)
	}
	if err == nil {
		p.record.Value, err = codec.Decode(k, body)
	}
	p.err = err
	return p
}

// eachDecoded passes the pairs of a backup to fn in their order, while other goroutines read and decode those that follow.
func eachDecoded(b *state.BackupReader, codec *state.Codec, fn func(pair) error) (err error) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	batches := make(chan chan []pair, 2*workers())
	var unread error
	go func() {
		defer close(batches)
		unread = readAhead(ctx, b, codec, batches)
	}()

	for batch := range batches {
		gcburst.Begin()
		for _, p := range <-batch {
			if err == nil {
				err = fn(p)
			}
		}
		if err != nil {
			stop()
		}
	}
	if err != nil {
		return err
	}
	return unread
}

func readAhead(ctx context.Context, b *state.BackupReader, codec *state.Codec, batches chan<- chan []pair) error {
	var batch []pair
	size := 0
	flush := func() {
		decoded := make(chan []pair, 1)
		batches <- decoded
		go func(batch []pair) {
			for i, p := range batch {
				batch[i] = decodePair(codec, p.key, p.value)
			}
			decoded <- batch
		}(batch)
		batch, size = nil, 0
	}
	defer flush()

	return b.Each(func(key, value []byte) error {
		batch = append(batch, pair{key: key, value: value})
		if size += len(key) + len(value) + 1; size >= batchBytes {
			flush()
		}
		return ctx.Err()
	})
}
