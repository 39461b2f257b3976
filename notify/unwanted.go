// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// A site may have set its bus up for Ironic's events alone. This file tells that from an outage, in which our own events wait too (N2).

// subjectParts matches TOPIC.PRIORITY.FAMILY. at the start of a subject. A topic may have dots.
var subjectParts = regexp.MustCompile(`^(.+)\.(?:info|warn|error)\.(ferrite|baremetal)\.`)

// ownTopic returns the topic of an event of our own.
func ownTopic(subject string) (topic string, own bool) {
	if !strings.Contains(subject, ".ferrite.") { // the pattern costs more than publishing the event
		return "", false
	}
	parts := subjectParts.FindStringSubmatch(subject)
	if parts == nil || parts[2] != "ferrite" {
		return "", false
	}
	return parts[1], true
}

// publishOwn sends an event of our own without JetStream. The server reports a forbidden subject only as an error of the connection,
// so the event travels between two round trips until its subject has passed once.
func (b *natsBus) publishOwn(ctx context.Context, m *nats.Msg) error {
	if err := b.Confirm(ctx); err != nil {
		return err
	}
	if err := b.conn.PublishMsg(m); err != nil {
		return err
	}

	err := b.Confirm(ctx)
	if errors.Is(err, nats.ErrPermissionViolation) {
		b.excused = err
		return fmt.Errorf("%w: %w", ErrUnwanted, err)
	}
	b.allowed[m.Subject] = err == nil
	return err
}

// storeOwn sends an event of our own to its stream.
func (s *streams) storeOwn(ctx context.Context, m *nats.Msg, topic string) error {
	err := s.publish(ctx, m)
	if err == nil || hopeless(err) {
		return err
	}

	unwanted := errors.Is(err, nats.ErrPermissionViolation) || s.subjectIsFull(m.Subject, err) || s.ironicsGoElsewhere(ctx, m.Subject, topic)
	delete(s.homes, m.Subject) // the streams may have changed
	if unwanted {
		return fmt.Errorf("%w: %w", ErrUnwanted, err)
	}
	return err
}

// notStored is the JetStream error code of a message for which a stream has no room.
const notStored = 10077

// subjectIsFull reports whether err comes from a stream that limits each subject by itself.
func (s *streams) subjectIsFull(subject string, err error) bool {
	api, answered := errors.AsType[*jetstream.APIError](err)
	stream := s.known[s.homes[subject].stream]
	return answered && api.ErrorCode == notStored && stream != nil && stream.CachedInfo().Config.DiscardNewPerSubject
}

// ironicsGoElsewhere reports whether Ironic's events of a topic have a stream that answers, and share none with a subject.
func (s *streams) ironicsGoElsewhere(ctx context.Context, subject, topic string) bool {
	ctx, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()

	list := s.js.StreamNames(ctx, jetstream.WithStreamListSubject(topic+".*.baremetal.>"))
	var ironics []string
	for name := range list.Name() {
		ironics = append(ironics, name)
	}
	if list.Err() != nil || len(ironics) == 0 {
		return false
	}

	ours, err := s.js.StreamNameBySubject(ctx, subject) // once more: a stream for both may have appeared since the failure
	apart := errors.Is(err, jetstream.ErrStreamNotFound) || err == nil && !slices.Contains(ironics, ours)
	if !apart {
		return false
	}

	_, err = s.js.Stream(ctx, ironics[0])
	return err == nil
}
