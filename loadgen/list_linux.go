package loadgen

// list holds items that have their own link, so it never allocates.
type list[T any] struct{ head, tail *link[T] }

type link[T any] struct {
	prev, next *link[T]
	item       *T
}

// first returns nil if l is empty.
func (l *list[T]) first() *T {
	if l.head == nil {
		return nil
	}
	return l.head.item
}

func (l *list[T]) push(k *link[T], item *T) {
	*k = link[T]{prev: l.tail, item: item}
	if l.tail != nil {
		l.tail.next = k
	} else {
		l.head = k
	}
	l.tail = k
}

func (l *list[T]) remove(k *link[T]) {
	if k.prev != nil {
		k.prev.next = k.next
	} else {
		l.head = k.next
	}
	if k.next != nil {
		k.next.prev = k.prev
	} else {
		l.tail = k.prev
	}
	*k = link[T]{}
}
