// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"context"
	"slices"
	"strings"

	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// Cursor is the name of the publisher's position in the outbox.
const Cursor = "rabbitmq"

var (
	cursorKey = persistence.Key{Kind: persistence.KindCursor, ID: Cursor}

	// sendersKey lists the conductors whose settings name RabbitMQ, one on each line. The cursor lasts as long as there is one, so
	// a conductor without the settings cannot discard what waits.
	sendersKey = fact.RabbitSenders.Key()
)

// Enter records that a conductor sends to RabbitMQ. If there is no cursor yet, one begins at the present.
func Enter(ctx context.Context, s persistence.Store, conductor string) error {
	names, unchanged := senders(s)
	_, hasCursor := s.Get(cursorKey)
	if !slices.Contains(names, conductor) {
		names = append(names, conductor)
	} else if hasCursor {
		return nil
	}

	now, err := s.Commit(ctx, persistence.Tx{If: unchanged, Put: putSenders(names)})
	if err != nil {
		return err
	}

	_, hasCursor = s.Get(cursorKey) // the commit has brought this replica up to date
	if hasCursor {
		return nil
	}
	return s.SetCursor(ctx, Cursor, now, 0)
}

// Leave forgets the conductors that send no more. The cursor goes with the last of them, so that nothing is kept for it.
func Leave(ctx context.Context, s persistence.Store, hasLeft func(conductor string) bool) error {
	names, unchanged := senders(s)
	cursor, hasCursor := s.Get(cursorKey)
	isOrphan := hasCursor && len(names) == 0
	if !isOrphan && !slices.ContainsFunc(names, hasLeft) {
		return nil
	}
	names = slices.DeleteFunc(names, hasLeft)

	tx := persistence.Tx{If: unchanged, Put: putSenders(names)}
	if len(names) == 0 && hasCursor {
		fact.Delete(&tx, cursor)
	}

	_, err := s.Commit(ctx, tx)
	return err
}

// senders returns the list, and the condition that it has not changed.
func senders(s persistence.Store) ([]string, []persistence.Cond) {
	record, _ := s.Get(sendersKey)
	text, _ := record.Value.([]byte)
	names := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
	return names, []persistence.Cond{{Key: sendersKey, Rev: record.Rev}}
}

func putSenders(names []string) []persistence.Put {
	return []persistence.Put{{Key: sendersKey, Value: []byte(strings.Join(names, "\n") + "\n")}}
}
