// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package receipts

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// Bounds of size, in bytes.
const (
	MaxKey  = 255
	MaxBody = 4 << 10 // of an Answer
)

// ErrInProgress refuses a repeat that has waited in vain for the first request.
var ErrInProgress = &wire.Refusal{
	Status: http.StatusConflict, Code: errcode.KeyInProgress,
	Text: "The first request with this Idempotency-Key has not ended: send it again later.",
}

var (
	errInvalid = &wire.Refusal{
		Status: http.StatusBadRequest, Code: errcode.KeyInvalid,
		Text: fmt.Sprintf("Invalid Idempotency-Key: wanted one header with 1 to %d bytes, such as a UUID.", MaxKey),
	}
	errReused = &wire.Refusal{
		Status: http.StatusUnprocessableEntity, Code: errcode.KeyReused,
		Text: "This Idempotency-Key was used with another path or body: choose a new key for each request.",
	}
)

// IsEmptyKey reports whether the values of the header name no key, as from an unset shell variable.
func IsEmptyKey(values [][]byte) bool {
	return len(values) == 1 && len(bytes.Trim(values[0], `"`)) == 0
}

// ParseKey reads values of the header that are not empty. The draft puts a key in quotes, but many clients leave them out.
func ParseKey(values [][]byte) (string, error) {
	if len(values) != 1 {
		return "", errInvalid
	}

	key := bytes.Trim(values[0], `"`)
	if len(key) > MaxKey {
		return "", errInvalid
	}
	return string(key), nil
}

// Digest identifies a list of texts.
func Digest[T string | []byte](parts ...T) string {
	hash := sha256.New()
	for _, part := range parts {
		hash.Write(binary.AppendUvarint(nil, uint64(len(part))))
		hash.Write([]byte(part))
	}
	return base64.RawURLEncoding.EncodeToString(hash.Sum(nil))
}

// Request is a request with a key.
type Request struct {
	ID, Account string // as in node.Receipt
	Digest      string // of all that a repeat must have in common with it
	RequestID   string // differs for each repeat
	Repeat      int    // the number that its client has given it; 0 = none

	hasLooked bool
	found     node.Rev // of the receipt at its last look
}

// Answer is what a request gets if it is carried out. The names of its fields are stored.
type Answer struct {
	Status   int             `json:",omitzero"`
	Location string          `json:",omitzero"` // a path
	Body     json.RawMessage `json:",omitzero"`
	Created  string          `json:",omitzero"` // the UUID of a job or an allocation, whose route gives status and body
}

// Refused is what a request has got instead. The names of its fields are stored.
type Refused struct {
	Status     int
	Code, Text string
	Repeat     int `json:",omitzero"`
}

// First is the content of a receipt: the request that was carried out, and its answer, or else the last refused one.
type First struct {
	Digest, RequestID string
	Answer
	Refused *Refused `json:",omitzero"`
}

// Receipt returns what the commit of the request must store.
func (q *Request) Receipt(a Answer) *node.Receipt { return q.receipt(First{Answer: a}) }

// Refusal returns the receipt of the refused request. It stops the others with its key that are under way.
func (q *Request) Refusal(status int, code, text string) *node.Receipt {
	return q.receipt(First{Refused: &Refused{Status: status, Code: code, Text: text, Repeat: q.Repeat}})
}

func (q *Request) receipt(first First) *node.Receipt {
	first.Digest, first.RequestID = q.Digest, q.RequestID
	content, _ := json.Marshal(first) // the body comes from the same encoder
	return &node.Receipt{ID: q.ID, Account: q.Account, Content: string(content), Replaces: q.found}
}

// First returns the request that was carried out under the key of q, or nil. It refuses q if that was another one,
// or if a refused repeat has overtaken q.
func (q *Request) First(store persistence.Reader) (*First, error) {
	content, rev := persistence.ReadReceipt(store, q.ID)
	cameMeanwhile := q.hasLooked && rev != q.found
	q.hasLooked, q.found = true, rev
	if rev == 0 {
		return nil, nil
	}

	var first First
	if err := json.Unmarshal([]byte(content), &first); err != nil {
		return nil, fmt.Errorf("the receipt of this Idempotency-Key cannot be read: %w", err)
	}
	if r := first.Refused; r != nil {
		overtaken := r.Repeat > q.Repeat || r.Repeat == q.Repeat && cameMeanwhile
		if overtaken && first.Digest == q.Digest {
			return nil, &wire.Refusal{Status: r.Status, Code: r.Code, Text: r.Text}
		}
		return nil, nil
	}
	if first.Digest != q.Digest {
		return nil, errReused
	}
	return &first, nil
}

// Gone refuses a repeat whose job or allocation has been deleted.
func Gone(title, uuid string) error {
	return &wire.Refusal{Status: http.StatusGone, Code: errcode.KeyResultGone, Text: fmt.Sprintf(
		"%s %s was created with this Idempotency-Key, and has been deleted: use a new key for a new one.", title, uuid)}
}
