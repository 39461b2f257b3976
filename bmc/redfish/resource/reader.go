// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"fmt"
	"net/http"
	"slices"
)

// Reader follows the links between the resources of one BMC.
type Reader struct {
	Get      func(path string) (Object, error) // reads one resource
	AllPages func(path string) (Object, error) // reads a collection as if it had one page

	// Strict makes it an error if a link leads to nothing, or to an error in place of a resource.
	Strict bool
}

// Absent reports whether an error only says that the BMC lacks a resource.
func Absent(err error) bool {
	return slices.Contains([]int{http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented}, Status(err))
}

func (r Reader) ifPresent(read func(string) (Object, error), paths ...string) (Object, error) {
	if len(paths) == 0 || paths[0] == "" {
		return nil, nil
	}
	o, err := read(paths[0])
	switch {
	case r.Strict && err == nil && o.IsError():
		return nil, fmt.Errorf("the BMC answers for %s with an error", paths[0])
	case !r.Strict && Absent(err):
		return nil, nil
	}
	return o, err
}

// Optional reads the first of the paths. It returns nil if there is none or the BMC lacks the resource.
func (r Reader) Optional(paths ...string) (Object, error) { return r.ifPresent(r.Get, paths...) }

// Collection reads a collection with the members of all its pages. It returns nil if the BMC lacks it.
func (r Reader) Collection(path string) (Object, error) { return r.ifPresent(r.AllPages, path) }

// All reads those of the resources that exist.
func (r Reader) All(paths []string) (found []Object, err error) {
	for _, path := range paths {
		o, err := r.Optional(path)
		if err != nil {
			return nil, err
		}
		if o != nil {
			found = append(found, o)
		}
	}
	return found, nil
}

// Members reads the members of a collection; a missing collection has none.
func (r Reader) Members(path string) ([]Object, error) {
	all, err := r.Collection(path)
	if err != nil {
		return nil, err
	}
	return r.All(all.Links("Members"))
}

// Properties is Object under a name that can be embedded without hiding the method Object.
type Properties = Object

// Storage is a storage subsystem with its drives.
type Storage struct {
	Properties
	Drives []Object
}

// Storage reads a system's Storage, or else its SimpleStorage.
func (r Reader) Storage(system Object) (all []Storage, err error) {
	found, err := r.Members(system.Link("Storage"))
	if err == nil && found == nil {
		found, err = r.Members(system.Link("SimpleStorage"))
	}
	for _, o := range found {
		drives, err := r.All(o.Links("Drives"))
		if err != nil {
			return nil, err
		}
		all = append(all, Storage{o, slices.DeleteFunc(append(drives, o.Objects("Devices")...), Object.IsAbsent)})
	}
	return all, err
}
