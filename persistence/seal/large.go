// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package seal

import (
	"bytes"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/crypto/chacha20poly1305"

	"ferrite/node"
)

// MaxLarge bounds a large value before compression. A config drive of 64 MiB takes 86 MiB in base64.
const MaxLarge = 96 << 20

// LargeIDLen is the length of a large value's ID.
const LargeIDLen = 27

// An encoder takes over a megabyte. A pool alone would lose it to the frequent garbage collections of a busy conductor, so the last one is held
// for keepEncoder; an idle conductor keeps none.
var (
	lastEncoder atomic.Pointer[heldEncoder]
	encoders    = sync.Pool{New: func() any { // it also packs text without repetitions, which shortens base64 by a quarter
		e, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(256<<10),
			zstd.WithLowerEncoderMem(true), zstd.WithAllLitEntropyCompression(true), zstd.WithEncoderCRC(false)) // the options are valid constants
		return e
	}}
)

const keepEncoder = time.Second

// heldEncoder is made anew for each hold, so that a timer ends only its own.
type heldEncoder struct{ *zstd.Encoder }

// compress leaves room for the cipher's tag. It uses the stream interface, because EncodeAll gives the encoder a channel, and a channel
// cannot be shared between synctest bubbles.
func compress(plain []byte) ([]byte, error) {
	var e *zstd.Encoder
	if held := lastEncoder.Swap(nil); held != nil {
		e = held.Encoder
	} else {
		e = encoders.Get().(*zstd.Encoder)
	}
	out := bytes.NewBuffer(make([]byte, 0, e.MaxEncodedSize(len(plain))+chacha20poly1305.Overhead))
	e.ResetContentSize(out, int64(len(plain)))
	_, err := e.Write(plain)
	err = errors.Join(err, e.Close())
	packed := out.Bytes()
	*out = bytes.Buffer{} // the encoder still refers to it

	held := &heldEncoder{e}
	if other := lastEncoder.Swap(held); other != nil {
		encoders.Put(other.Encoder)
	}
	time.AfterFunc(keepEncoder, func() { lastEncoder.CompareAndSwap(held, nil) })
	return packed, err
}

// Pack compresses and encrypts a large value. Its key is an HMAC of the compressed bytes, so equal values give equal results, and nobody
// can confirm a guess of the content without the cluster key. A key never encrypts two different texts, which allows a fixed nonce.
func (s *Ring) Pack(plain []byte) (ref node.Large, packed []byte, err error) {
	keys := s.Keys()
	if len(keys) == 0 {
		return ref, nil, errors.New("there is no cluster key to encrypt with")
	}
	secret, err := hkdf.Key(sha256.New, keys[0].Raw, nil, "ferrite large value v1", sha256.Size)
	if err != nil {
		return ref, nil, err
	}
	if packed, err = compress(plain); err != nil {
		return ref, nil, err
	}
	mac := hmac.New(sha256.New, secret)
	_, _ = mac.Write(packed) // a hash never fails
	key := mac.Sum(nil)
	aead, err := chacha20poly1305.New(key)
	if err != nil {
		return ref, nil, err
	}
	packed = aead.Seal(packed[:0], make([]byte, aead.NonceSize()), packed, nil)
	sum := sha256.Sum256(packed)
	return node.Large{ID: LargeID(sum[:]), Key: base64.RawURLEncoding.EncodeToString(key), Size: len(plain)}, packed, nil
}

// LargeID returns the ID of the packed bytes that have this SHA-256. They can therefore be verified without any key.
func LargeID(sum []byte) string { return base64.RawURLEncoding.EncodeToString(sum[:20]) }

// Unpack verifies, decrypts and decompresses a large value. It overwrites packed.
func Unpack(ref node.Large, packed []byte) ([]byte, error) {
	key, err := base64.RawURLEncoding.DecodeString(ref.Key)
	if err != nil || len(key) != chacha20poly1305.KeySize || ref.Size < 0 || ref.Size > MaxLarge {
		return nil, errors.New("its reference is damaged, or was read without the cluster key")
	}
	aead, err := chacha20poly1305.New(key)
	if err != nil {
		return nil, err
	}
	if packed, err = aead.Open(packed[:0], make([]byte, aead.NonceSize()), packed, nil); err != nil {
		return nil, errors.New("its checksum does not match")
	}
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(MaxLarge)) // it is cheap to make
	if err != nil {
		return nil, err
	}
	defer decoder.Close()
	plain, err := decoder.DecodeAll(packed, make([]byte, 0, ref.Size))
	if err != nil {
		return nil, fmt.Errorf("it cannot be decompressed: %w", err)
	}
	return plain, nil
}
