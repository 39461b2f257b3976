// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"time"
)

// Person is somebody who has used the company sign-in (/v1/x/people, Ferrite only).
type Person struct {
	User       string    `json:"user"`
	UserID     string    `json:"user_id"`
	Names      []string  `json:"names"`
	Role       string    `json:"role"`    // in the widest scope; "" = none
	Project    string    `json:"project"` // of that role; "" = the system scope
	Blocked    bool      `json:"blocked"`
	Problem    string    `json:"problem"` // why there is no role, or why it may be too low
	SignedInAt time.Time `json:"signed_in_at"`
}

// Block takes all rights from a person (/v1/x/blocks, Ferrite only).
type Block struct {
	User      string    `json:"user"` // as it was given
	UserIDs   []string  `json:"user_ids"`
	Names     []string  `json:"names"`
	BlockedBy string    `json:"blocked_by"`
	BlockedAt time.Time `json:"blocked_at"`
}

// BlockChange is the answer to a block and to its end.
type BlockChange struct {
	Block  Block    `json:"block"`
	People []Person `json:"people"` // to whom it applies or applied, as they are now
}

// Blocks says who is blocked, and whether that can be relied on.
type Blocks struct {
	Blocks      []Block       `json:"blocks"`
	Unconfirmed bool          `json:"unconfirmed"` // blocks may have been lost in a restore
	Rules       []SignInRules `json:"rules"`       // of each living conductor
}

// SignInRules identifies the oidc.roles_file of one conductor.
type SignInRules struct {
	Conductor string  `json:"conductor"`
	Digest    *string `json:"digest"` // "" = the file cannot be used; nil = the conductor has no issuer
}

const blocksPath = "/v1/x/blocks"

// People lists the persons who have a record. Like the calls below, it is for admins.
func (c *Client) People(ctx context.Context) ([]Person, error) {
	var out struct{ People []Person }
	err := c.call(ctx, http.MethodGet, "/v1/x/people", nil, &out)
	return out.People, err
}

// Blocks lists the blocks, apart from those in oidc.roles_file.
func (c *Client) Blocks(ctx context.Context) (Blocks, error) {
	var out Blocks
	err := c.call(ctx, http.MethodGet, blocksPath, nil, &out)
	return out, err
}

// BlockPerson blocks a person at every conductor. user is a name, a user_id, or a whole session or token of an issuer.
func (c *Client) BlockPerson(ctx context.Context, user string) (BlockChange, error) {
	var out BlockChange
	err := c.call(ctx, http.MethodPost, blocksPath, map[string]string{"user": user}, &out)
	return out, err
}

// UnblockPerson ends a block.
func (c *Client) UnblockPerson(ctx context.Context, user string) (BlockChange, error) {
	var out BlockChange
	err := c.call(ctx, http.MethodPost, blocksPath+"/lift", map[string]string{"user": user}, &out)
	return out, err
}

// ConfirmBlocks declares the blocks complete after a restore, a recovery or doubt.
func (c *Client) ConfirmBlocks(ctx context.Context) (Blocks, error) {
	var out Blocks
	err := c.call(ctx, http.MethodPost, blocksPath+"/confirm", nil, &out)
	return out, err
}
