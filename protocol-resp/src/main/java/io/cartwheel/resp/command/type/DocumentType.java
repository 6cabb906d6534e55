package io.cartwheel.resp.command.type;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.json.JsonCommands;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.json.JsonException;
import io.cartwheel.resp.json.JsonText;
import io.cartwheel.resp.rdb.ValueKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** JSON documents. They are stored as canonical text, because servers spell values differently. */
final class DocumentType extends ValueType {
  DocumentType() {
    super(KeyType.JSON, ValueKind.JSON, "JSON document", "JSON.GET");
  }

  @Override
  public List<CommandSpec> commands() {
    return JsonCommands.specs();
  }

  @Override
  public List<UpdateCode> opcodes() {
    return JsonCommands.opcodes();
  }

  @Override
  public RedisModule module() {
    return new RedisModule("ReJSON", 80_000);
  }

  @Override
  public String encoding(Draft key, EncodingLimits limits) {
    return "raw";
  }

  @Override
  public byte @Nullable [] storedForm(byte[] value, int maxBytes) {
    try {
      return JsonText.canonical(value, maxBytes);
    } catch (JsonException e) {
      return null;
    }
  }

  @Override
  public boolean isStoredForm(byte[] value) {
    return JsonText.isCanonical(value);
  }

  @Override
  public boolean isAnnouncedByRedis() {
    return true;
  }
}
