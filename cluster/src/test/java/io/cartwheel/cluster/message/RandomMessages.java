package io.cartwheel.cluster.message;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.collection.tree.Seek;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.DotRange;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.NamedValue;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.StringPatch;
import io.cartwheel.cluster.version.VersionVector;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Messages of every type there is, made from the components of their records. */
final class RandomMessages {
  private final SplittableRandom random;

  RandomMessages(SplittableRandom random) {
    this.random = random;
  }

  /** All records that are messages. */
  static List<Class<?>> types() {
    List<Class<?>> types = new ArrayList<>();
    collect(Message.class, types);
    return types;
  }

  private static void collect(Class<?> type, List<Class<?>> into) {
    if (type.isRecord()) {
      into.add(type);
    } else {
      for (Class<?> permitted : type.getPermittedSubclasses()) {
        collect(permitted, into);
      }
    }
  }

  Message message(Class<?> type) {
    if (type == MergeAll.class) {
      return new MergeAll(
          random.nextLong(),
          IntStream.rangeClosed(0, random.nextInt(4))
              .mapToObj(part -> ((MergeMessages.Merge) record(MergeMessages.Merge.class)).as(part))
              .toList());
    }
    if (type == MergeMessages.MergedAll.class) {
      return new MergeMessages.MergedAll(
          random.nextLong(),
          random.nextLong(),
          random.nextLong(),
          random
              .ints(random.nextInt(3), 0, MergeAll.MAX_PARTS)
              .<Message.Reply>mapToObj(Message.Overloaded::new)
              .toList());
    }
    if (type != Message.Batch.class) {
      return (Message) record(type);
    }
    List<Class<?>> batched =
        List.of(
            ForwardMessages.Forward.class,
            MergeMessages.Merge.class,
            MergeMessages.Merged.class,
            ReadMessages.CheckRow.class,
            ForwardMessages.Query.class);
    return new Message.Batch(
        random
            .ints(1 + random.nextInt(5), 0, batched.size())
            .mapToObj(i -> message(batched.get(i)))
            .toList());
  }

  private Object record(Class<?> type) {
    RecordComponent[] components = type.getRecordComponents();
    Object[] values = new Object[components.length];
    Class<?>[] types = new Class<?>[components.length];
    for (int i = 0; i < values.length; i++) {
      types[i] = components[i].getType();
      values[i] = value(components[i].getGenericType(), components[i].getName());
    }
    if (type == MergeMessages.Merged.class && values[4].equals(false)) {
      values[5] = Row.EMPTY;
    }
    if (type == MergeMessages.Merge.class && values[9] instanceof PackSwap swap) {
      values[3] = KeyedRow.of(swap);
    }
    if (type == EventMessages.Routed.class && values[2] instanceof OrderMessages.Placed placed) {
      values[2] = new OrderMessages.Placed(placed.ticket(), placed.isFirst(), List.of());
    }
    try {
      return type.getDeclaredConstructor(types).newInstance(values);
    } catch (InstantiationException
        | IllegalAccessException
        | InvocationTargetException
        | NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  private Keyspaces keyspaces() {
    return new Keyspaces(
        List.of(keyspace(Database.ALL, ""), keyspace(random.nextInt(16), "pr\u00e4fix")));
  }

  private Keyspace keyspace(int database, String prefix) {
    int n = 1 + random.nextInt(Keyspace.MAX_N);
    return new Keyspace(
        database,
        prefix,
        n,
        1 + random.nextInt(n),
        1 + random.nextInt(n),
        (Keyspace.Conflicts) value(Keyspace.Conflicts.class, "conflicts"),
        random.nextInt(1 << 30),
        (Keyspace.Fsync) value(Keyspace.Fsync.class, "fsync"));
  }

  /** Not negative, and of any magnitude. */
  private long count() {
    return random.nextLong() >>> 1 >>> random.nextInt(60);
  }

  private Object value(Type type, String name) {
    if (type instanceof ParameterizedType list && list.getRawType() == List.class) {
      List<Object> values = new ArrayList<>();
      int count = random.nextInt(4);
      for (int i = 0; i < count; i++) {
        values.add(value(list.getActualTypeArguments()[0], name));
      }
      return List.copyOf(values);
    }
    if (type instanceof ParameterizedType map && map.getRawType() == SortedMap.class) {
      SortedMap<Object, Object> values = new TreeMap<>();
      int count = random.nextInt(4);
      for (int i = 0; i < count; i++) {
        values.put(
            value(map.getActualTypeArguments()[0], name),
            value(map.getActualTypeArguments()[1], name));
      }
      return values;
    }
    if (type instanceof WildcardType any) {
      return value(any.getUpperBounds()[0], name);
    }
    if (type == long.class || type == Long.class) {
      return name.equals("epoch") || name.equals("counter") || name.equals("spareBytes")
          ? count()
          : random.nextLong();
    } else if (type == Seek.class) {
      return random.nextBoolean()
          ? Seek.toKey(random.nextLong(), bytes(random.nextInt(100)))
          : Seek.toRank(random.nextLong(), count());
    } else if (type == int.class && name.equals("copies")) {
      return 1 + random.nextInt(Keyspace.MAX_N);
    } else if (type == Load.class) {
      return new Load(count(), count(), count());
    } else if (type == int.class || type == Integer.class) {
      return List.of("shards", "blockBytes").contains(name)
          ? 1 + random.nextInt(1 << 10)
          : random.nextInt(1 << 14);
    } else if (type == boolean.class) {
      return random.nextBoolean();
    } else if (type == StoredVersion.class) {
      int active = 1 + random.nextInt(300);
      return new StoredVersion(active, active + random.nextInt(3));
    } else if (type == String.class) {
      return "text" + random.nextInt();
    } else if (type == Key.class) {
      return key();
    } else if (type == byte[].class && List.of("from", "to", "until").contains(name)) {
      return bytes(1 + random.nextInt(30));
    } else if (type == byte[].class) {
      // A key that was not found is the only component that may be missing.
      return name.equals("key") && random.nextInt(8) == 0 ? bytes(0) : bytes(random.nextInt(300));
    } else if (type == EntryId.class) {
      return random.nextBoolean() ? key() : ElementId.of(key(), bytes(1 + random.nextInt(100)));
    } else if (type == NamedValue.class) {
      Dot dot = new Dot(random.nextLong(), 1 + random.nextInt(1000));
      return new NamedValue(
          dot,
          random.nextLong() >>> 1,
          "n\u00e4me",
          random.nextBoolean() ? null : bytes(random.nextInt(100)));
    } else if (type == Attempt.class) {
      List<NodeName> witnesses = names(1 + random.nextInt(2));
      return new Attempt(
          new RequestId(random.nextLong(), random.nextLong() >>> 1),
          name(),
          random.nextLong(),
          witnesses,
          random.longs(random.nextBoolean() ? witnesses.size() : 0).boxed().toList());
    } else if (type == DotRange.class) {
      return new DotRange(random.nextLong(), 1 + random.nextInt(9), 9 + random.nextInt(1000));
    } else if (type == StorageKey.class) {
      return new StorageKey(bytes(Long.BYTES + random.nextInt(30)));
    } else if (type == Row.class) {
      Row row = row();
      Frontier written =
          Frontier.of(random.nextLong(), 1 + random.nextInt(9))
              .join(Frontier.of(random.nextLong(), 5));
      return row.isEmpty() || random.nextBoolean()
          ? row
          : row.knowing(new ElementContext(written, written.shortened(1, 9)));
    } else if (type == StringPatch.class) {
      // Only some layouts of a merge have one; StringPatchTest covers those.
      return null;
    } else if (type == PackRecord.class) {
      return pack();
    } else if (type == PackSwap.class) {
      boolean isOfSlice = name.equals("swaps");
      PackChange change = PackChange.between(key(), pack().pack(), pack());
      return isOfSlice || random.nextBoolean()
          ? PackSwap.of(random.nextLong(), change, isOfSlice || random.nextBoolean())
          : null;
    } else if (type == Frontier.class) {
      return Frontier.of(random.nextLong(), random.nextInt(9));
    } else if (type == Dot.class) {
      return new Dot(random.nextLong(), 1 + random.nextInt(1000));
    } else if (type == VersionVector.class) {
      return row().context();
    } else if (type == NodeName.class) {
      return name.equals("hintFor") && random.nextBoolean() ? null : name();
    } else if (type == RequestId.class) {
      return new RequestId(random.nextLong(), random.nextLong() >>> 1);
    } else if (type == Keyspaces.class) {
      return keyspaces();
    } else if (type == KeyspaceChange.class) {
      return new KeyspaceChange(
          random.nextInt(1000),
          keyspaces(),
          keyspaces(),
          (KeyspaceChange.Step) value(KeyspaceChange.Step.class, "step"),
          random.nextBoolean(),
          random.nextBoolean(),
          (KeyspaceChange.Quorums) value(KeyspaceChange.Quorums.class, "quorums"),
          (Defaults) value(Defaults.class, "defaults"));
    } else if (type == PartitionTable.class) {
      return random.nextInt(4) == 0 ? null : table();
    } else if (type == PartitionTable.Entry.class) {
      return entry();
    } else if (type == Member.class) {
      return new Member(
          name(),
          random.nextLong(),
          "h:1",
          "h\u00e4:2",
          "h:3",
          "",
          1 + random.nextInt(1000),
          new Member.TlsAddresses("h:4", "h:5"));
    } else if (type == Outcome.class) {
      // The later ones travel as Message.Blocked.
      List<Outcome> sent = List.copyOf(EnumSet.range(Outcome.DONE, Outcome.LOCKED));
      return sent.get(random.nextInt(sent.size()));
    } else if (type instanceof Class<?> known && known.isEnum()) {
      Object[] constants = known.getEnumConstants();
      return constants[random.nextInt(constants.length)];
    } else if (type instanceof Class<?> known && known.isSealed()) {
      Class<?>[] kinds = known.getPermittedSubclasses();
      return value(kinds[random.nextInt(kinds.length)], name);
    } else if (type instanceof Class<?> known && known.isRecord()) {
      return record(known);
    } else if (type == BitSet.class) {
      return BitSet.valueOf(new long[] {random.nextLong()});
    }
    throw new AssertionError("teach this test to make a " + type);
  }

  private PackRecord pack() {
    List<Pack.Entry> entries = new ArrayList<>();
    for (byte name = 0; name < 4; name++) {
      if (random.nextBoolean()) {
        entries.add(new Pack.Entry(new byte[] {name}, new StoredRow(wholeRow(), null)));
      }
    }
    Row head =
        wholeRow().knowing(new ElementContext(Frontier.of(random.nextLong(), 1), Frontier.EMPTY));
    return PackRecord.of(new Pack(new StoredRow(head, null), entries));
  }

  private Row wholeRow() {
    return Stream.generate(this::row)
        .filter(row -> row.isWhole() && !row.isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private Key key() {
    int database = random.nextBoolean() ? 0 : random.nextInt(Database.SYSTEM + 1);
    return new Key(database, bytes(random.nextInt(300)));
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private NodeName name() {
    return new NodeName("n" + random.nextInt(20));
  }

  private PartitionTable table() {
    List<PartitionTable.Entry> entries = new ArrayList<>();
    int count = 1 << random.nextInt(6);
    for (int i = 0; i < count; i++) {
      entries.add(entry());
    }
    return new PartitionTable(entries);
  }

  private PartitionTable.Entry entry() {
    return new PartitionTable.Entry(
        1 + (random.nextLong() >>> 2),
        name(),
        names(1 + random.nextInt(4)),
        names(1 + random.nextInt(4)));
  }

  private List<NodeName> names(int count) {
    Set<NodeName> names = new LinkedHashSet<>();
    while (names.size() < count) {
      names.add(name());
    }
    return List.copyOf(names);
  }

  private Row row() {
    Row row = Row.EMPTY;
    int count = random.nextInt(4);
    for (int i = 0; i < count; i++) {
      Sibling.Form form = (Sibling.Form) value(Sibling.Form.class, "form");
      row =
          row.with(
              new Sibling(
                  new Dot(random.nextLong(), 1 + random.nextInt(1000)),
                  random.nextLong() >>> 1,
                  random.nextBoolean() ? Sibling.NO_EXPIRY : 1 + random.nextInt(1000),
                  Sibling.STRING,
                  form,
                  form == Sibling.Form.VALUE ? bytes(random.nextInt(100)) : null,
                  new RequestId(random.nextLong(), random.nextLong() >>> 1),
                  random.nextBoolean()));
      if (random.nextInt(3) == 0) {
        row = row.discard(row.context());
      }
    }
    return row;
  }

  /** Whether two values are alike in all their parts, arrays by what they hold. */
  static boolean alike(Object a, Object b) {
    if (a == null || b == null || a.getClass() != b.getClass()) {
      return (a == null && b == null) || (a instanceof List && b instanceof List && lists(a, b));
    }
    if (a.getClass().isArray()) {
      return Array.getLength(a) == Array.getLength(b) && Arrays.equals((byte[]) a, (byte[]) b);
    }
    if (a instanceof List) {
      return lists(a, b);
    }
    if (a instanceof PackRecord pack) {
      return Arrays.equals(pack.bytes(), ((PackRecord) b).bytes());
    }
    if (!a.getClass().isRecord()) {
      return a.equals(b);
    }
    for (RecordComponent component : a.getClass().getRecordComponents()) {
      try {
        component.getAccessor().setAccessible(true);
        if (!alike(component.getAccessor().invoke(a), component.getAccessor().invoke(b))) {
          return false;
        }
      } catch (IllegalAccessException | InvocationTargetException e) {
        throw new IllegalStateException(e);
      }
    }
    return true;
  }

  private static boolean lists(Object a, Object b) {
    List<?> first = (List<?>) a;
    List<?> second = (List<?>) b;
    if (first.size() != second.size()) {
      return false;
    }
    for (int i = 0; i < first.size(); i++) {
      if (!alike(first.get(i), second.get(i))) {
        return false;
      }
    }
    return true;
  }
}
