// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func someText(size int) (text []byte) {
	r := rand.New(rand.NewPCG(1, uint64(size)))
	for len(text) < size {
		text = fmt.Appendf(text, `{"name":"setting%d","value":%d},`, r.IntN(400), r.Uint32())
	}
	return text[:size]
}

func TestEqualValuesArePackedAlikeWhateverTheEncoderDidBefore(t *testing.T) {
	ring, err := NewRing(bytes.Repeat([]byte{42}, KeySize))
	require.NoError(t, err)
	ids := map[int]string{}
	for range 2 {
		synctest.Test(t, func(t *testing.T) { // the second bubble gets the encoder of the first
			for _, size := range []int{1000, 0, 128 << 10, 128<<10 + 1, 256 << 10, 3 << 20} {
				text := someText(size)
				ref, packed, err := ring.Pack(text)
				require.NoError(t, err)
				if ids[size] == "" {
					ids[size] = ref.ID
				}
				require.Equal(t, ids[size], ref.ID, "%d bytes", size)
				plain, err := Unpack(ref, packed)
				require.NoError(t, err)
				require.True(t, bytes.Equal(text, plain), "%d bytes", size)
			}
		})
	}
}

func TestAnEncoderOutlivesGarbageCollectionsUntilItIsIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		use := func() any {
			_, err := compress([]byte("a value"))
			require.NoError(t, err)
			return lastEncoder.Load().Encoder
		}
		first := use()
		for range 3 {
			time.Sleep(keepEncoder * 3 / 4)
			runtime.GC()
			runtime.GC()
			require.Same(t, first, use())
		}
		time.Sleep(2 * keepEncoder)
		require.Nil(t, lastEncoder.Load())
	})
}

func BenchmarkUnpack(b *testing.B) {
	ring, err := NewRing(bytes.Repeat([]byte{42}, KeySize))
	require.NoError(b, err)
	ref, packed, err := ring.Pack(someText(100 << 10))
	require.NoError(b, err)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := Unpack(ref, bytes.Clone(packed)); err != nil {
			b.Fatal(err)
		}
	}
}
