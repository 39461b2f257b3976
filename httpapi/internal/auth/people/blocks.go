// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package people

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/persistence/fact"
)

const maxBlocksBytes = 256 << 10 // about a thousand blocks

// blockList is the record of the blocks. It exists even while there are none, so that a restore to that time is noticed.
type blockList struct {
	Blocks  []policy.Block
	Lineage apitoken.Lineage // in which it was created or confirmed
}

// Blocks returns the blocks, the oldest first. The caller must not change them.
func (r *Registry) Blocks() []policy.Block {
	list, _ := r.blocks.Get()
	return list.Blocks
}

// Unconfirmed reports whether blocks may have been in entries that the log has lost (L6). That is not known before the log is judged.
func (r *Registry) Unconfirmed() bool {
	list, found := r.blocks.Get()
	now := r.lineage()
	return found && now != (apitoken.Lineage{}) && list.Lineage != now
}

// Held reports whether a person may have been blocked in such entries, and has not signed in since. rec may be nil.
func (r *Registry) Held(rec *Record) bool {
	return r.Unconfirmed() && (rec == nil || rec.Lineage != r.lineage())
}

// changeBlocks commits a change to a copy of the list.
func (r *Registry) changeBlocks(ctx context.Context, change func(*blockList) error) error {
	return r.blocks.Update(ctx, func(list *blockList, found bool) (bool, error) {
		if !found {
			list.Lineage = r.lineage()
		}
		return true, change(list)
	})
}

// Block adds a block, or its aliases to one for the same user.
func (r *Registry) Block(ctx context.Context, b policy.Block) error {
	err := r.changeBlocks(ctx, func(list *blockList) error {
		i := slices.IndexFunc(list.Blocks, func(old policy.Block) bool { return old.User == b.User })
		if i < 0 {
			list.Blocks = append(list.Blocks, b)
			return nil
		}
		list.Blocks[i].Aliases = list.Blocks[i].Aliases.Plus(b.Aliases)
		return nil
	})
	if errors.Is(err, fact.ErrTooLarge) {
		return refuse(node.Conflict, `The list of blocks is full. Run "ferrite person unblock" for persons whom the issuer has removed, or use "blocked" in oidc.roles_file.`)
	}
	return err
}

// Unblock removes the block of a user, and returns it. An alias is enough if only one block has it.
func (r *Registry) Unblock(ctx context.Context, user string) (lifted policy.Block, err error) {
	err = r.changeBlocks(ctx, func(list *blockList) error {
		i, err := blockOf(list.Blocks, user)
		if err != nil {
			return err
		}
		lifted = list.Blocks[i]
		list.Blocks = slices.Delete(list.Blocks, i, i+1)
		return nil
	})
	return lifted, err
}

func blockOf(blocks []policy.Block, user string) (index int, err error) {
	var found []int
	for i, b := range blocks {
		if b.User == user {
			return i, nil
		}
		if strings.EqualFold(b.User, user) || b.Aliases.Has(user) {
			found = append(found, i)
		}
	}
	switch len(found) {
	case 0:
		return 0, refuse(node.NotFound, `A block of %.300q could not be found. "ferrite person blocks" shows the blocks; those in oidc.roles_file end there.`, user)
	case 1:
		return found[0], nil
	default:
		return 0, refuse(node.Conflict, `%d blocks apply to %.300q. Name one as "ferrite person blocks" shows it.`, len(found), user)
	}
}

// Confirm declares the blocks complete.
func (r *Registry) Confirm(ctx context.Context) error {
	return r.changeBlocks(ctx, func(list *blockList) error {
		list.Lineage = r.lineage()
		return nil
	})
}

func refuse(k node.Kind, format string, args ...any) error {
	return &node.Error{Op: "person", Kind: k, Text: fmt.Sprintf(format, args...)}
}
