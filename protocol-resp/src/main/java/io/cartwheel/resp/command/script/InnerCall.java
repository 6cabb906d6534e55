package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.Databases;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.Touch;
import io.cartwheel.resp.command.session.Client;
import java.util.List;

/** A command that a script calls. */
record InnerCall(
    String name,
    byte[][] argv,
    int database,
    List<Key> keys,
    int protocolVersion,
    Caller caller,
    ScriptKeys data)
    implements Call {
  @Override
  public Client client() {
    throw new IllegalStateException(name + " asks for the connection of a script");
  }

  @Override
  public Services services() {
    throw new IllegalStateException(name + " asks for the node of a script");
  }

  @Override
  public Databases databases() {
    return caller.databases();
  }

  @Override
  public long maxValueSizeBytes() {
    return caller.maxValueSizeBytes();
  }

  @Override
  public long maxStringBytes() {
    return caller.maxStringBytes();
  }

  @Override
  public EncodingLimits encodingLimits() {
    return caller.limits();
  }

  @Override
  public long nowMillis() {
    return data.nowMillis();
  }

  @Override
  public Keyspace keyspaceOf(Key key) {
    return data.keyspaceOf(key);
  }

  @Override
  public int copiesOf(Key key) {
    return keyspaceOf(key).n();
  }

  @Override
  public boolean isInScript() {
    return true;
  }

  @Override
  public int clusterVersion() {
    return data.clusterVersion();
  }

  @Override
  public void touch(List<Key> used, Touch touch) {
    data.touch(used, touch);
  }
}
