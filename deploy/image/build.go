// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"time"
)

// Recipe describes a file that is made from other files.
type Recipe struct {
	Name     string   // identifies what Make does; another name is another entry. See digestInName if it stands for a secret
	Inputs   []string // URLs; a change of a file's size, ETag or date makes a new entry
	Overhead int64    // bytes that Make needs beyond one more copy of the inputs
	// Make writes the file out from the downloaded inputs. It may move them, and use the folder work, which is removed afterwards.
	Make func(out, work string, inputs []string) error
}

// Reachable reports why the conductor cannot read a URL; nil = it can.
func (c *Cache) Reachable(source string) error {
	if _, err := c.probe(source); err != nil {
		return fmt.Errorf("%s: %w", redacted(source), err)
	}
	return nil
}

// Build returns the file of a recipe, and makes it if necessary. After wait it returns ErrPending and the work continues.
func (c *Cache) Build(ctx context.Context, r Recipe, wait time.Duration) (Image, error) {
	versions := []string{r.Name}
	for _, source := range r.Inputs {
		if _, ok := c.glanceID(source); ok {
			versions = append(versions, source)
			continue
		}
		p, err := c.probe(source)
		if err != nil {
			return Image{}, fmt.Errorf("%s: %w", redacted(source), err)
		}
		versions = append(versions, source, p.version)
	}
	return c.await(ctx, c.recipeKey(versions...), r.Name, wait, func(ctx context.Context, e *entry) (Image, error) { return c.build(ctx, e, r) })
}

func (c *Cache) build(ctx context.Context, e *entry, r Recipe) (Image, error) {
	work := e.path("work")
	if err := os.Mkdir(work, 0o700); err != nil {
		return Image{}, err
	}
	inputs := make([]string, len(r.Inputs))
	for i, source := range r.Inputs {
		inputs[i] = e.path("work/input" + strconv.Itoa(i))
		if err := c.downloadInput(ctx, e, source, inputs[i]); err != nil {
			return Image{}, fmt.Errorf("%s: %w", redacted(source), err)
		}
	}
	if err := c.reserve(e, diskUsage(work)+r.Overhead); err != nil {
		return Image{}, err
	}
	if err := r.Make(e.path(imageFile), work, inputs); err != nil {
		return Image{}, err
	}
	return Image{Source: c.storedName(r.Name), Size: diskUsage(e.path(imageFile))}, os.RemoveAll(work)
}
