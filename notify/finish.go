// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"bytes"
	"encoding/json"
	"strconv"

	"github.com/google/uuid"

	"ferrite/internal/text/jsontext"
	"ferrite/node"
)

// space is the UUIDv5 namespace of message ids of a publisher that names no cluster.
var space = uuid.NewSHA1(uuid.NameSpaceDNS, []byte("notifications.ferrite"))

// The oslo wrapper around the escaped envelope.
const (
	osloHead = `{"oslo.version":"2.0","oslo.message":"`
	osloTail = `"}`
)

// inFormat wraps an envelope if the format is Oslo.
func inFormat(format string, envelope []byte) []byte {
	if format != Oslo {
		return envelope
	}
	return append(jsontext.AppendEscaped([]byte(osloHead), envelope), osloTail...)
}

// Reformat returns a body of either format in the given one.
func Reformat(body []byte, format string) ([]byte, error) {
	if !bytes.HasPrefix(body, []byte(osloHead)) {
		return inFormat(format, body), nil
	}
	if format == Oslo {
		return body, nil
	}

	var wrapper struct {
		Envelope string `json:"oslo.message"`
	}
	err := json.Unmarshal(body, &wrapper)
	return []byte(wrapper.Envelope), err
}

// Place names an event by its position in the log, "revision.index": header Ferrite-Rev, and the name that the message id is made
// from.
func Place(rev node.Rev, index int) string {
	b := strconv.AppendUint(make([]byte, 0, 24), uint64(rev), 10)
	b = append(b, '.')
	return string(strconv.AppendInt(b, int64(index), 10))
}

// messageID is the id of the event at a position in the log: the UUIDv5 of "revision.index" (N2). It is the same however often the
// event is published, so that consumers can drop duplicates.
func messageID(space uuid.UUID, place string) string {
	return uuid.NewSHA1(space, []byte(place)).String()
}

// withID returns a copy of an encoded body with its message_id.
func withID(body []byte, id string) []byte { return WithField(body, "message_id", id) }

// WithField returns a copy of an encoded body with a new first field, in either format. Its name and value must need no escaping.
// A body that is no JSON object is returned as it is: it came from elsewhere.
func WithField(body []byte, name, value string) []byte {
	at, key, end := 1, `"`+name+`":"`, `"`
	if bytes.HasPrefix(body, []byte(osloHead)) {
		at, key, end = len(osloHead)+1, `\"`+name+`\":\"`, `\"`
	}
	if len(body) <= at || body[at-1] != '{' {
		return body
	}
	out := make([]byte, 0, len(body)+len(key)+len(value)+len(end)+1)
	out = append(out, body[:at]...)
	out = append(out, key...)
	out = append(out, value...)
	out = append(out, end...)
	if body[at] != '}' {
		out = append(out, ',')
	}
	return append(out, body[at:]...)
}
