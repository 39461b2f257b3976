// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package namedimages

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/deploy/instance"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

// maxBytes keeps the catalog well inside one log entry. That is room for about 700 images.
const maxBytes = 256 << 10

// Store is the part of the log that the catalog needs.
type Store interface {
	Get(persistence.Key) (persistence.Record, bool)
	Commit(context.Context, persistence.Tx) (node.Rev, error)
	ReadIndex(context.Context) (node.Rev, error)
}

// Catalog is the named images in a store.
type Catalog struct{ Store Store }

type byName = map[string]entry

func (c Catalog) read() (byName, error) {
	record, _ := c.Store.Get(fact.Images.Key())
	all, err := fact.Decode[byName](record)
	return *all, err
}

// List returns the images, sorted by name.
func (c Catalog) List() ([]instance.Image, error) {
	all, err := c.read()
	var images []instance.Image
	for _, name := range slices.Sorted(maps.Keys(all)) {
		images = append(images, all[name].Image)
	}
	return images, err
}

// Find returns the image with a name.
func (c Catalog) Find(name string) (instance.Image, error) {
	all, err := c.read()
	found, ok := all[name]
	if err == nil && !ok {
		err = instance.UnknownImage(name)
	}
	return found.Image, err
}

// Add stores an image. Adding the same one again succeeds, so that a request with an unknown outcome can be repeated.
func (c Catalog) Add(ctx context.Context, image instance.Image, replace bool) error {
	image.Checksum = strings.ToLower(image.Checksum)
	if err := image.CheckNamed(); err != nil {
		return refuse(node.Invalid, "Cannot add the image: %s.", err)
	}
	return c.change(ctx, func(all byName) error {
		if old, taken := all[image.Name]; taken && old.Image != image && !replace {
			return refuse(node.Exists, "Another image is named %s: replace it, or choose another name.", image.Name)
		}
		all[image.Name] = all[image.Name].replacedBy(image)
		return nil
	})
}

// Delete forgets a name. Nodes have their own copy of its URL and checksum.
func (c Catalog) Delete(ctx context.Context, name string) error {
	return c.change(ctx, func(all byName) error {
		if _, ok := all[name]; !ok {
			return refuse(node.NotFound, "Cannot delete the image: %s.", instance.UnknownImage(name))
		}
		delete(all, name)
		return nil
	})
}

// change repeats an edit until no other writer comes between, or ctx ends.
func (c Catalog) change(ctx context.Context, edit func(byName) error) error {
	record := fact.One[byName]{Store: c.Store, Key: fact.Images.Key(), MaxBytes: maxBytes, Strict: true}
	err := record.Update(ctx, func(all *byName, _ bool) (bool, error) {
		if *all == nil {
			*all = byName{}
		}
		if err := edit(*all); err != nil {
			return false, err
		}

		data, err := json.Marshal(all)
		if len(data) > maxBytes { // former checksums give way to images
			for name, e := range *all {
				(*all)[name] = entry{Image: e.Image}
			}
		}
		return true, err
	})
	if errors.Is(err, fact.ErrTooLarge) {
		return refuse(node.Invalid, "The list of images is full at %d KiB: delete some.", maxBytes>>10)
	}
	return err
}

func refuse(kind node.Kind, format string, args ...any) error {
	return &node.Error{Kind: kind, Text: fmt.Sprintf(format, args...)}
}
