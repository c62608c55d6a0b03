// An intrusive, circular, doubly linked list. Items derive from ListLink, and one more link is the
// list's sentinel.
#pragma once

namespace faultline {

struct ListLink {
  ListLink() = default;
  ListLink(const ListLink&) = delete;
  ListLink& operator=(const ListLink&) = delete;

  bool alone() const { return next == this; }
  /// Inserting before the sentinel appends to the list.
  void insert_before(ListLink& other) {
    previous = other.previous;
    next = &other;
    previous->next = this;
    other.previous = this;
  }
  /// Leaves this link's own pointers as they are.
  void unlink() const {
    previous->next = next;
    next->previous = previous;
  }

  ListLink* previous = this;
  ListLink* next = this;
};

}  // namespace faultline
