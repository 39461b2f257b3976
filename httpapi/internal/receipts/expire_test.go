// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package receipts

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

func TestReceiptsAreBoundedByShareAndAge(t *testing.T) { // R6
	synctest.Test(t, func(t *testing.T) {
		store := memory.New(memory.Options{})
		defer store.Close()
		add := func(account string, count int) {
			for i := range count {
				var tx persistence.Tx
				persistence.AddReceipt(&tx, &node.Receipt{ID: fmt.Sprint(account, i), Account: account})
				_, err := store.Commit(t.Context(), tx)
				require.NoError(t, err)
			}
		}

		var log bytes.Buffer
		keptAfter := func(d time.Duration) (ids []string) {
			ctx, cancel := context.WithTimeout(t.Context(), d+time.Second)
			defer cancel()
			Expire(ctx, store, 5, slog.New(slog.NewTextHandler(&log, nil)))
			store.Scan(persistence.KindReceipt, "", func(r persistence.Record) bool { ids = append(ids, r.ID); return true })
			return ids
		}

		add("quiet", 2)
		add("busy", 603) // their deletion needs two entries
		fair := []string{"busy600", "busy601", "busy602", "quiet0", "quiet1"}
		assert.Equal(t, fair, keptAfter(time.Minute))
		assert.Contains(t, log.String(), "account=busy keys=600")

		assert.Equal(t, fair, keptAfter(maxAge-5*time.Minute))
		assert.Empty(t, keptAfter(scanEvery+5*time.Minute))
		assert.NotContains(t, log.String(), "quiet")
	})
}
