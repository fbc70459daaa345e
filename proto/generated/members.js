/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-mixed-operators, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars, default-case, jsdoc/require-param*/
import "./without-long.js";
import $protobuf from "protobufjs/minimal.js";

// Common aliases
const $Reader = $protobuf.Reader, $Writer = $protobuf.Writer, $util = $protobuf.util;
const $Object = $util.global.Object, $undefined = $util.global.undefined, $Error = $util.global.Error, $RangeError = $util.global.RangeError;

// Exported root namespace
const $root = $protobuf.roots["members"] || ($protobuf.roots["members"] = {});

export const coffer = $root.coffer = (() => {

    const coffer = {};

    coffer.members = (function() {

        const members = {};

        members.v1 = (function() {

            const v1 = {};

            v1.Empty = (function() {

                const Empty = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                Empty.create = function(properties) {
                    return new Empty(properties);
                };

                Empty.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                Empty.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.Empty();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        reader.skipType(tag & 7, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Empty;
            })();

            v1.NodeFigures = (function() {

                const NodeFigures = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                NodeFigures.prototype.requests = null;

                NodeFigures.prototype.requestMs = null;

                NodeFigures.prototype.forwarded = null;

                NodeFigures.prototype.freeBytes = null;

                NodeFigures.prototype.storedBytes = null;

                NodeFigures.create = function(properties) {
                    return new NodeFigures(properties);
                };

                NodeFigures.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.requests != null && $Object.hasOwnProperty.call(message, "requests"))
                        writer.uint32(/* id 1, wireType 1 =*/9).double(message.requests);
                    if (message.requestMs != null && $Object.hasOwnProperty.call(message, "requestMs"))
                        writer.uint32(/* id 2, wireType 1 =*/17).double(message.requestMs);
                    if (message.forwarded != null && $Object.hasOwnProperty.call(message, "forwarded"))
                        writer.uint32(/* id 3, wireType 1 =*/25).double(message.forwarded);
                    if (message.freeBytes != null && $Object.hasOwnProperty.call(message, "freeBytes"))
                        writer.uint32(/* id 4, wireType 1 =*/33).double(message.freeBytes);
                    if (message.storedBytes != null && $Object.hasOwnProperty.call(message, "storedBytes"))
                        writer.uint32(/* id 5, wireType 1 =*/41).double(message.storedBytes);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                NodeFigures.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.NodeFigures();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 1)
                                    break;
                                message.requests = reader.double();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 1)
                                    break;
                                message.requestMs = reader.double();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 1)
                                    break;
                                message.forwarded = reader.double();
                                continue;
                            }
                        case 4: {
                                if (wireType !== 1)
                                    break;
                                message.freeBytes = reader.double();
                                continue;
                            }
                        case 5: {
                                if (wireType !== 1)
                                    break;
                                message.storedBytes = reader.double();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return NodeFigures;
            })();

            v1.NodeReport = (function() {

                const NodeReport = function (properties) {
                    this.conditions = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                NodeReport.prototype.conditions = $util.emptyArray;

                NodeReport.prototype.cluster = null;

                NodeReport.prototype.leaderTerm = null;

                NodeReport.create = function(properties) {
                    return new NodeReport(properties);
                };

                NodeReport.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.conditions != null && message.conditions.length)
                        for (let i = 0; i < message.conditions.length; ++i)
                            $root.coffer.members.v1.Condition.encode(message.conditions[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                    if (message.cluster != null && $Object.hasOwnProperty.call(message, "cluster"))
                        $root.coffer.members.v1.ObservedCluster.encode(message.cluster, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                    if (message.leaderTerm != null && $Object.hasOwnProperty.call(message, "leaderTerm"))
                        writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.leaderTerm);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                NodeReport.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.NodeReport();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.conditions && message.conditions.length))
                                    message.conditions = [];
                                message.conditions.push($root.coffer.members.v1.Condition.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.cluster = $root.coffer.members.v1.ObservedCluster.decode(reader, reader.size(), $undefined, _depth + 1, message.cluster);
                                continue;
                            }
                        case 3: {
                                if (wireType !== 0)
                                    break;
                                message.leaderTerm = reader.uint64();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return NodeReport;
            })();

            v1.Condition = (function() {

                const Condition = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                Condition.prototype.name = null;

                Condition.prototype.severity = null;

                Condition.prototype.cause = null;

                Condition.prototype.remedy = null;

                Condition.prototype.node = null;

                Condition.prototype.mount = null;

                Condition.prototype.subject = null;

                Condition.prototype.object = null;

                Condition.prototype.mayNotReturn = null;

                Condition.prototype.sinceMs = null;

                Condition.create = function(properties) {
                    return new Condition(properties);
                };

                Condition.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.name != null && $Object.hasOwnProperty.call(message, "name"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                    if (message.severity != null && $Object.hasOwnProperty.call(message, "severity"))
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.severity);
                    if (message.cause != null && $Object.hasOwnProperty.call(message, "cause"))
                        writer.uint32(/* id 3, wireType 2 =*/26).string(message.cause);
                    if (message.remedy != null && $Object.hasOwnProperty.call(message, "remedy"))
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.remedy);
                    if (message.node != null && $Object.hasOwnProperty.call(message, "node"))
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.node);
                    if (message.mount != null && $Object.hasOwnProperty.call(message, "mount"))
                        writer.uint32(/* id 6, wireType 2 =*/50).string(message.mount);
                    if (message.subject != null && $Object.hasOwnProperty.call(message, "subject"))
                        writer.uint32(/* id 7, wireType 2 =*/58).string(message.subject);
                    if (message.object != null && $Object.hasOwnProperty.call(message, "object"))
                        $root.coffer.members.v1.NamedObject.encode(message.object, writer.uint32(/* id 8, wireType 2 =*/66).fork(), _depth + 1).ldelim();
                    if (message.mayNotReturn != null && $Object.hasOwnProperty.call(message, "mayNotReturn"))
                        writer.uint32(/* id 9, wireType 0 =*/72).bool(message.mayNotReturn);
                    if (message.sinceMs != null && $Object.hasOwnProperty.call(message, "sinceMs"))
                        writer.uint32(/* id 10, wireType 1 =*/81).double(message.sinceMs);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                Condition.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.Condition();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.name = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.severity = reader.stringVerify();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                message.cause = reader.stringVerify();
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                message.remedy = reader.stringVerify();
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                message.node = reader.stringVerify();
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                message.mount = reader.stringVerify();
                                continue;
                            }
                        case 7: {
                                if (wireType !== 2)
                                    break;
                                message.subject = reader.stringVerify();
                                continue;
                            }
                        case 8: {
                                if (wireType !== 2)
                                    break;
                                message.object = $root.coffer.members.v1.NamedObject.decode(reader, reader.size(), $undefined, _depth + 1, message.object);
                                continue;
                            }
                        case 9: {
                                if (wireType !== 0)
                                    break;
                                message.mayNotReturn = reader.bool();
                                continue;
                            }
                        case 10: {
                                if (wireType !== 1)
                                    break;
                                message.sinceMs = reader.double();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Condition;
            })();

            v1.NamedObject = (function() {

                const NamedObject = function (properties) {
                    this.paths = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                NamedObject.prototype.paths = $util.emptyArray;

                NamedObject.prototype.namespace = null;

                NamedObject.create = function(properties) {
                    return new NamedObject(properties);
                };

                NamedObject.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.paths != null && message.paths.length)
                        for (let i = 0; i < message.paths.length; ++i)
                            writer.uint32(/* id 1, wireType 2 =*/10).string(message.paths[i]);
                    if (message.namespace != null && $Object.hasOwnProperty.call(message, "namespace"))
                        $root.coffer.members.v1.Namespace.encode(message.namespace, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                NamedObject.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.NamedObject();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.paths && message.paths.length))
                                    message.paths = [];
                                message.paths.push(reader.stringVerify());
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.namespace = $root.coffer.members.v1.Namespace.decode(reader, reader.size(), $undefined, _depth + 1, message.namespace);
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return NamedObject;
            })();

            v1.Namespace = (function() {

                const Namespace = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                Namespace.prototype.namespace = null;

                Namespace.prototype.namespacePath = null;

                Namespace.create = function(properties) {
                    return new Namespace(properties);
                };

                Namespace.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.namespace != null && $Object.hasOwnProperty.call(message, "namespace"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.namespace);
                    if (message.namespacePath != null && $Object.hasOwnProperty.call(message, "namespacePath"))
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.namespacePath);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                Namespace.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.Namespace();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.namespace = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.namespacePath = reader.stringVerify();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Namespace;
            })();

            v1.ObservedCluster = (function() {

                const ObservedCluster = function (properties) {
                    this.nodes = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                ObservedCluster.prototype.storage = null;

                ObservedCluster.prototype.unsealsAutomatically = null;

                ObservedCluster.prototype.hasDrSecondary = null;

                ObservedCluster.prototype.leader = null;

                ObservedCluster.prototype.nodes = $util.emptyArray;

                ObservedCluster.prototype.hasUnseenMembers = null;

                ObservedCluster.create = function(properties) {
                    return new ObservedCluster(properties);
                };

                ObservedCluster.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.storage != null && $Object.hasOwnProperty.call(message, "storage"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.storage);
                    if (message.unsealsAutomatically != null && $Object.hasOwnProperty.call(message, "unsealsAutomatically"))
                        writer.uint32(/* id 2, wireType 0 =*/16).bool(message.unsealsAutomatically);
                    if (message.hasDrSecondary != null && $Object.hasOwnProperty.call(message, "hasDrSecondary"))
                        writer.uint32(/* id 3, wireType 0 =*/24).bool(message.hasDrSecondary);
                    if (message.leader != null && $Object.hasOwnProperty.call(message, "leader"))
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.leader);
                    if (message.nodes != null && message.nodes.length)
                        for (let i = 0; i < message.nodes.length; ++i)
                            $root.coffer.members.v1.ObservedNode.encode(message.nodes[i], writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                    if (message.hasUnseenMembers != null && $Object.hasOwnProperty.call(message, "hasUnseenMembers"))
                        writer.uint32(/* id 6, wireType 0 =*/48).bool(message.hasUnseenMembers);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                ObservedCluster.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.ObservedCluster();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.storage = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                message.unsealsAutomatically = reader.bool();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 0)
                                    break;
                                message.hasDrSecondary = reader.bool();
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                message.leader = reader.stringVerify();
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.nodes && message.nodes.length))
                                    message.nodes = [];
                                message.nodes.push($root.coffer.members.v1.ObservedNode.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 6: {
                                if (wireType !== 0)
                                    break;
                                message.hasUnseenMembers = reader.bool();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return ObservedCluster;
            })();

            v1.ObservedNode = (function() {

                const ObservedNode = function (properties) {
                    this.conditions = [];
                    this.withoutRaft = [];
                    this.withoutForwarding = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                ObservedNode.prototype.name = null;

                ObservedNode.prototype.isVoter = null;

                ObservedNode.prototype.isConnected = null;

                ObservedNode.prototype.isSealed = null;

                ObservedNode.prototype.version = null;

                ObservedNode.prototype.conditions = $util.emptyArray;

                ObservedNode.prototype.withoutRaft = $util.emptyArray;

                ObservedNode.prototype.withoutForwarding = $util.emptyArray;

                ObservedNode.prototype.host = null;

                ObservedNode.prototype.zone = null;

                ObservedNode.create = function(properties) {
                    return new ObservedNode(properties);
                };

                ObservedNode.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.name != null && $Object.hasOwnProperty.call(message, "name"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                    if (message.isVoter != null && $Object.hasOwnProperty.call(message, "isVoter"))
                        writer.uint32(/* id 2, wireType 0 =*/16).bool(message.isVoter);
                    if (message.isConnected != null && $Object.hasOwnProperty.call(message, "isConnected"))
                        writer.uint32(/* id 3, wireType 0 =*/24).bool(message.isConnected);
                    if (message.isSealed != null && $Object.hasOwnProperty.call(message, "isSealed"))
                        writer.uint32(/* id 4, wireType 0 =*/32).bool(message.isSealed);
                    if (message.version != null && $Object.hasOwnProperty.call(message, "version"))
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.version);
                    if (message.conditions != null && message.conditions.length)
                        for (let i = 0; i < message.conditions.length; ++i)
                            writer.uint32(/* id 6, wireType 2 =*/50).string(message.conditions[i]);
                    if (message.withoutRaft != null && message.withoutRaft.length)
                        for (let i = 0; i < message.withoutRaft.length; ++i)
                            writer.uint32(/* id 7, wireType 2 =*/58).string(message.withoutRaft[i]);
                    if (message.withoutForwarding != null && message.withoutForwarding.length)
                        for (let i = 0; i < message.withoutForwarding.length; ++i)
                            writer.uint32(/* id 8, wireType 2 =*/66).string(message.withoutForwarding[i]);
                    if (message.host != null && $Object.hasOwnProperty.call(message, "host"))
                        writer.uint32(/* id 9, wireType 2 =*/74).string(message.host);
                    if (message.zone != null && $Object.hasOwnProperty.call(message, "zone"))
                        writer.uint32(/* id 10, wireType 2 =*/82).string(message.zone);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                ObservedNode.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.ObservedNode();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.name = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                message.isVoter = reader.bool();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 0)
                                    break;
                                message.isConnected = reader.bool();
                                continue;
                            }
                        case 4: {
                                if (wireType !== 0)
                                    break;
                                message.isSealed = reader.bool();
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                message.version = reader.stringVerify();
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.conditions && message.conditions.length))
                                    message.conditions = [];
                                message.conditions.push(reader.stringVerify());
                                continue;
                            }
                        case 7: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.withoutRaft && message.withoutRaft.length))
                                    message.withoutRaft = [];
                                message.withoutRaft.push(reader.stringVerify());
                                continue;
                            }
                        case 8: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.withoutForwarding && message.withoutForwarding.length))
                                    message.withoutForwarding = [];
                                message.withoutForwarding.push(reader.stringVerify());
                                continue;
                            }
                        case 9: {
                                if (wireType !== 2)
                                    break;
                                message.host = reader.stringVerify();
                                continue;
                            }
                        case 10: {
                                if (wireType !== 2)
                                    break;
                                message.zone = reader.stringVerify();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return ObservedNode;
            })();

            v1.ActivityQuery = (function() {

                const ActivityQuery = function (properties) {
                    this.people = [];
                    this.entityIds = {};
                    this.kinds = [];
                    this.rightsPaths = {};
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                ActivityQuery.prototype.namespacePath = null;

                ActivityQuery.prototype.tenancy = null;

                ActivityQuery.prototype.place = null;

                ActivityQuery.prototype.people = $util.emptyArray;

                ActivityQuery.prototype.entityIds = $util.emptyObject;

                ActivityQuery.prototype.kinds = $util.emptyArray;

                ActivityQuery.prototype.rightsPaths = $util.emptyObject;

                ActivityQuery.prototype.sinceMs = null;

                ActivityQuery.prototype.beforeMs = null;

                ActivityQuery.prototype.limit = null;

                ActivityQuery.create = function(properties) {
                    return new ActivityQuery(properties);
                };

                ActivityQuery.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.namespacePath != null && $Object.hasOwnProperty.call(message, "namespacePath"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.namespacePath);
                    if (message.tenancy != null && $Object.hasOwnProperty.call(message, "tenancy"))
                        $root.coffer.members.v1.Tenancy.encode(message.tenancy, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                    if (message.place != null && $Object.hasOwnProperty.call(message, "place"))
                        $root.coffer.members.v1.ActivityPlace.encode(message.place, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                    if (message.people != null && message.people.length)
                        for (let i = 0; i < message.people.length; ++i)
                            writer.uint32(/* id 4, wireType 2 =*/34).string(message.people[i]);
                    if (message.entityIds != null && $Object.hasOwnProperty.call(message, "entityIds"))
                        for (let keys = $Object.keys(message.entityIds), i = 0; i < keys.length; ++i)
                            writer.uint32(/* id 5, wireType 2 =*/42).fork().uint32(/* id 1, wireType 2 =*/10).string(keys[i]).uint32(/* id 2, wireType 0 =*/16).bool(message.entityIds[keys[i]]).ldelim();
                    if (message.kinds != null && message.kinds.length)
                        for (let i = 0; i < message.kinds.length; ++i)
                            writer.uint32(/* id 6, wireType 2 =*/50).string(message.kinds[i]);
                    if (message.rightsPaths != null && $Object.hasOwnProperty.call(message, "rightsPaths"))
                        for (let keys = $Object.keys(message.rightsPaths), i = 0; i < keys.length; ++i) {
                            writer.uint32(/* id 7, wireType 2 =*/58).fork().uint32(/* id 1, wireType 2 =*/10).string(keys[i]);
                            $root.coffer.members.v1.Patterns.encode(message.rightsPaths[keys[i]], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim().ldelim();
                        }
                    if (message.sinceMs != null && $Object.hasOwnProperty.call(message, "sinceMs"))
                        writer.uint32(/* id 8, wireType 1 =*/65).double(message.sinceMs);
                    if (message.beforeMs != null && $Object.hasOwnProperty.call(message, "beforeMs"))
                        writer.uint32(/* id 9, wireType 1 =*/73).double(message.beforeMs);
                    if (message.limit != null && $Object.hasOwnProperty.call(message, "limit"))
                        writer.uint32(/* id 10, wireType 0 =*/80).uint32(message.limit);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                ActivityQuery.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, key, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.ActivityQuery();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.namespacePath = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.tenancy = $root.coffer.members.v1.Tenancy.decode(reader, reader.size(), $undefined, _depth + 1, message.tenancy);
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                message.place = $root.coffer.members.v1.ActivityPlace.decode(reader, reader.size(), $undefined, _depth + 1, message.place);
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.people && message.people.length))
                                    message.people = [];
                                message.people.push(reader.stringVerify());
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                if (message.entityIds === $util.emptyObject)
                                    message.entityIds = {};
                                let end2 = reader.size() + reader.pos;
                                if (end2 > reader.len)
                                    throw $RangeError("index out of range");
                                reader.len = end2;
                                key = "";
                                value = false;
                                while (reader.pos < end2) {
                                    let tag2 = reader.tag();
                                    wireType = tag2 & 7;
                                    switch (tag2 >>>= 3) {
                                    case 1:
                                        if (wireType !== 2)
                                            break;
                                        key = reader.stringVerify();
                                        continue;
                                    case 2:
                                        if (wireType !== 0)
                                            break;
                                        value = reader.bool();
                                        continue;
                                    }
                                    reader.skipType(wireType, _depth, tag2);
                                }
                                if (reader.pos !== end2)
                                    throw $RangeError("index out of range");
                                reader.len = end;
                                if (key === "__proto__")
                                    $util.makeProp(message.entityIds, key);
                                message.entityIds[key] = value;
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.kinds && message.kinds.length))
                                    message.kinds = [];
                                message.kinds.push(reader.stringVerify());
                                continue;
                            }
                        case 7: {
                                if (wireType !== 2)
                                    break;
                                if (message.rightsPaths === $util.emptyObject)
                                    message.rightsPaths = {};
                                let end2 = reader.size() + reader.pos;
                                if (end2 > reader.len)
                                    throw $RangeError("index out of range");
                                reader.len = end2;
                                key = "";
                                value = null;
                                while (reader.pos < end2) {
                                    let tag2 = reader.tag();
                                    wireType = tag2 & 7;
                                    switch (tag2 >>>= 3) {
                                    case 1:
                                        if (wireType !== 2)
                                            break;
                                        key = reader.stringVerify();
                                        continue;
                                    case 2:
                                        if (wireType !== 2)
                                            break;
                                        value = $root.coffer.members.v1.Patterns.decode(reader, reader.size(), $undefined, _depth + 1, value);
                                        continue;
                                    }
                                    reader.skipType(wireType, _depth, tag2);
                                }
                                if (reader.pos !== end2)
                                    throw $RangeError("index out of range");
                                reader.len = end;
                                if (key === "__proto__")
                                    $util.makeProp(message.rightsPaths, key);
                                message.rightsPaths[key] = value || new $root.coffer.members.v1.Patterns();
                                continue;
                            }
                        case 8: {
                                if (wireType !== 1)
                                    break;
                                message.sinceMs = reader.double();
                                continue;
                            }
                        case 9: {
                                if (wireType !== 1)
                                    break;
                                message.beforeMs = reader.double();
                                continue;
                            }
                        case 10: {
                                if (wireType !== 0)
                                    break;
                                message.limit = reader.uint32();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return ActivityQuery;
            })();

            v1.Tenancy = (function() {

                const Tenancy = function (properties) {
                    this.ids = {};
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                Tenancy.prototype.ids = $util.emptyObject;

                Tenancy.prototype.createdAtMs = null;

                Tenancy.create = function(properties) {
                    return new Tenancy(properties);
                };

                Tenancy.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.ids != null && $Object.hasOwnProperty.call(message, "ids"))
                        for (let keys = $Object.keys(message.ids), i = 0; i < keys.length; ++i)
                            writer.uint32(/* id 1, wireType 2 =*/10).fork().uint32(/* id 1, wireType 2 =*/10).string(keys[i]).uint32(/* id 2, wireType 0 =*/16).bool(message.ids[keys[i]]).ldelim();
                    if (message.createdAtMs != null && $Object.hasOwnProperty.call(message, "createdAtMs"))
                        writer.uint32(/* id 2, wireType 1 =*/17).double(message.createdAtMs);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                Tenancy.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, key, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.Tenancy();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                if (message.ids === $util.emptyObject)
                                    message.ids = {};
                                let end2 = reader.size() + reader.pos;
                                if (end2 > reader.len)
                                    throw $RangeError("index out of range");
                                reader.len = end2;
                                key = "";
                                value = false;
                                while (reader.pos < end2) {
                                    let tag2 = reader.tag();
                                    wireType = tag2 & 7;
                                    switch (tag2 >>>= 3) {
                                    case 1:
                                        if (wireType !== 2)
                                            break;
                                        key = reader.stringVerify();
                                        continue;
                                    case 2:
                                        if (wireType !== 0)
                                            break;
                                        value = reader.bool();
                                        continue;
                                    }
                                    reader.skipType(wireType, _depth, tag2);
                                }
                                if (reader.pos !== end2)
                                    throw $RangeError("index out of range");
                                reader.len = end;
                                if (key === "__proto__")
                                    $util.makeProp(message.ids, key);
                                message.ids[key] = value;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 1)
                                    break;
                                message.createdAtMs = reader.double();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Tenancy;
            })();

            v1.ActivityPlace = (function() {

                const ActivityPlace = function (properties) {
                    this.paths = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                ActivityPlace.prototype.namespacePath = null;

                ActivityPlace.prototype.paths = $util.emptyArray;

                ActivityPlace.create = function(properties) {
                    return new ActivityPlace(properties);
                };

                ActivityPlace.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.namespacePath != null && $Object.hasOwnProperty.call(message, "namespacePath"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.namespacePath);
                    if (message.paths != null && message.paths.length)
                        for (let i = 0; i < message.paths.length; ++i)
                            writer.uint32(/* id 2, wireType 2 =*/18).string(message.paths[i]);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                ActivityPlace.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.ActivityPlace();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.namespacePath = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.paths && message.paths.length))
                                    message.paths = [];
                                message.paths.push(reader.stringVerify());
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return ActivityPlace;
            })();

            v1.Patterns = (function() {

                const Patterns = function (properties) {
                    this.patterns = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                Patterns.prototype.patterns = $util.emptyArray;

                Patterns.create = function(properties) {
                    return new Patterns(properties);
                };

                Patterns.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.patterns != null && message.patterns.length)
                        for (let i = 0; i < message.patterns.length; ++i)
                            writer.uint32(/* id 1, wireType 2 =*/10).string(message.patterns[i]);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                Patterns.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.Patterns();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.patterns && message.patterns.length))
                                    message.patterns = [];
                                message.patterns.push(reader.stringVerify());
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Patterns;
            })();

            v1.LogFindings = (function() {

                const LogFindings = function (properties) {
                    this.events = [];
                    this.gaps = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                LogFindings.prototype.events = $util.emptyArray;

                LogFindings.prototype.completeFromMs = null;

                LogFindings.prototype.beginsMs = null;

                LogFindings.prototype.gaps = $util.emptyArray;

                LogFindings.prototype.log = null;

                LogFindings.create = function(properties) {
                    return new LogFindings(properties);
                };

                LogFindings.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.events != null && message.events.length)
                        for (let i = 0; i < message.events.length; ++i)
                            $root.coffer.members.v1.RepeatedEvent.encode(message.events[i], writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                    if (message.completeFromMs != null && $Object.hasOwnProperty.call(message, "completeFromMs"))
                        writer.uint32(/* id 2, wireType 1 =*/17).double(message.completeFromMs);
                    if (message.beginsMs != null && $Object.hasOwnProperty.call(message, "beginsMs"))
                        writer.uint32(/* id 3, wireType 1 =*/25).double(message.beginsMs);
                    if (message.gaps != null && message.gaps.length)
                        for (let i = 0; i < message.gaps.length; ++i)
                            $root.coffer.members.v1.LogGap.encode(message.gaps[i], writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                    if (message.log != null && $Object.hasOwnProperty.call(message, "log"))
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.log);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                LogFindings.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.LogFindings();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.events && message.events.length))
                                    message.events = [];
                                message.events.push($root.coffer.members.v1.RepeatedEvent.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 2: {
                                if (wireType !== 1)
                                    break;
                                message.completeFromMs = reader.double();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 1)
                                    break;
                                message.beginsMs = reader.double();
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.gaps && message.gaps.length))
                                    message.gaps = [];
                                message.gaps.push($root.coffer.members.v1.LogGap.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                message.log = reader.stringVerify();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return LogFindings;
            })();

            v1.RepeatedEvent = (function() {

                const RepeatedEvent = function (properties) {
                    this.times = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                RepeatedEvent.prototype.event = null;

                RepeatedEvent.prototype.times = $util.emptyArray;

                RepeatedEvent.create = function(properties) {
                    return new RepeatedEvent(properties);
                };

                RepeatedEvent.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.event != null && $Object.hasOwnProperty.call(message, "event"))
                        $root.coffer.members.v1.ActivityEvent.encode(message.event, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                    if (message.times != null && message.times.length)
                        writer.uint32(/* id 2, wireType 2 =*/18).doubles(message.times);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                RepeatedEvent.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.RepeatedEvent();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.event = $root.coffer.members.v1.ActivityEvent.decode(reader, reader.size(), $undefined, _depth + 1, message.event);
                                continue;
                            }
                        case 2: {
                                if (wireType === 2) {
                                    if (!(message.times && message.times.length))
                                        message.times = [];
                                    reader.doubles(message.times);
                                    continue;
                                }
                                if (wireType !== 1)
                                    break;
                                if (!(message.times && message.times.length))
                                    message.times = [];
                                message.times.push(reader.double());
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return RepeatedEvent;
            })();

            v1.ActivityEvent = (function() {

                const ActivityEvent = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                ActivityEvent.prototype.deed = null;

                ActivityEvent.prototype.path = null;

                ActivityEvent.prototype.namespacePath = null;

                ActivityEvent.prototype.mountType = null;

                ActivityEvent.prototype.mountPoint = null;

                ActivityEvent.prototype.displayName = null;

                ActivityEvent.prototype.entityId = null;

                ActivityEvent.prototype.remoteAddress = null;

                ActivityEvent.prototype.errorCode = null;

                ActivityEvent.prototype.makesRootToken = null;

                ActivityEvent.prototype.isTruncated = null;

                ActivityEvent.create = function(properties) {
                    return new ActivityEvent(properties);
                };

                ActivityEvent.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.deed != null && $Object.hasOwnProperty.call(message, "deed"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.deed);
                    if (message.path != null && $Object.hasOwnProperty.call(message, "path"))
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.path);
                    if (message.namespacePath != null && $Object.hasOwnProperty.call(message, "namespacePath"))
                        writer.uint32(/* id 3, wireType 2 =*/26).string(message.namespacePath);
                    if (message.mountType != null && $Object.hasOwnProperty.call(message, "mountType"))
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.mountType);
                    if (message.mountPoint != null && $Object.hasOwnProperty.call(message, "mountPoint"))
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.mountPoint);
                    if (message.displayName != null && $Object.hasOwnProperty.call(message, "displayName"))
                        writer.uint32(/* id 6, wireType 2 =*/50).string(message.displayName);
                    if (message.entityId != null && $Object.hasOwnProperty.call(message, "entityId"))
                        writer.uint32(/* id 7, wireType 2 =*/58).string(message.entityId);
                    if (message.remoteAddress != null && $Object.hasOwnProperty.call(message, "remoteAddress"))
                        writer.uint32(/* id 8, wireType 2 =*/66).string(message.remoteAddress);
                    if (message.errorCode != null && $Object.hasOwnProperty.call(message, "errorCode"))
                        writer.uint32(/* id 9, wireType 2 =*/74).string(message.errorCode);
                    if (message.makesRootToken != null && $Object.hasOwnProperty.call(message, "makesRootToken"))
                        writer.uint32(/* id 10, wireType 0 =*/80).bool(message.makesRootToken);
                    if (message.isTruncated != null && $Object.hasOwnProperty.call(message, "isTruncated"))
                        writer.uint32(/* id 11, wireType 0 =*/88).bool(message.isTruncated);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                ActivityEvent.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.ActivityEvent();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.deed = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.path = reader.stringVerify();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                message.namespacePath = reader.stringVerify();
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                message.mountType = reader.stringVerify();
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                message.mountPoint = reader.stringVerify();
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                message.displayName = reader.stringVerify();
                                continue;
                            }
                        case 7: {
                                if (wireType !== 2)
                                    break;
                                message.entityId = reader.stringVerify();
                                continue;
                            }
                        case 8: {
                                if (wireType !== 2)
                                    break;
                                message.remoteAddress = reader.stringVerify();
                                continue;
                            }
                        case 9: {
                                if (wireType !== 2)
                                    break;
                                message.errorCode = reader.stringVerify();
                                continue;
                            }
                        case 10: {
                                if (wireType !== 0)
                                    break;
                                message.makesRootToken = reader.bool();
                                continue;
                            }
                        case 11: {
                                if (wireType !== 0)
                                    break;
                                message.isTruncated = reader.bool();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return ActivityEvent;
            })();

            v1.LogGap = (function() {

                const LogGap = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                LogGap.prototype.reason = null;

                LogGap.prototype.file = null;

                LogGap.prototype.timeMs = null;

                LogGap.create = function(properties) {
                    return new LogGap(properties);
                };

                LogGap.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.reason != null && $Object.hasOwnProperty.call(message, "reason"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.reason);
                    if (message.file != null && $Object.hasOwnProperty.call(message, "file"))
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.file);
                    if (message.timeMs != null && $Object.hasOwnProperty.call(message, "timeMs"))
                        writer.uint32(/* id 3, wireType 1 =*/25).double(message.timeMs);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                LogGap.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.LogGap();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.reason = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.file = reader.stringVerify();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 1)
                                    break;
                                message.timeMs = reader.double();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return LogGap;
            })();

            v1.BodyQuery = (function() {

                const BodyQuery = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                BodyQuery.prototype.request = null;

                BodyQuery.create = function(properties) {
                    return new BodyQuery(properties);
                };

                BodyQuery.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.request != null && $Object.hasOwnProperty.call(message, "request"))
                        writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.request);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                BodyQuery.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.BodyQuery();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.request = reader.bytes();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return BodyQuery;
            })();

            v1.BodyVerdict = (function() {

                const BodyVerdict = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                BodyVerdict.prototype.isAdmitted = null;

                BodyVerdict.create = function(properties) {
                    return new BodyVerdict(properties);
                };

                BodyVerdict.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.isAdmitted != null && $Object.hasOwnProperty.call(message, "isAdmitted"))
                        writer.uint32(/* id 1, wireType 0 =*/8).bool(message.isAdmitted);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                BodyVerdict.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.BodyVerdict();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                message.isAdmitted = reader.bool();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return BodyVerdict;
            })();

            v1.SiteStep = (function() {

                const SiteStep = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                SiteStep.prototype.kind = null;

                SiteStep.prototype.pledge = null;

                SiteStep.prototype.lineage = null;

                SiteStep.prototype.changes = null;

                SiteStep.create = function(properties) {
                    return new SiteStep(properties);
                };

                SiteStep.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.kind != null && $Object.hasOwnProperty.call(message, "kind"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.kind);
                    if (message.pledge != null && $Object.hasOwnProperty.call(message, "pledge"))
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.pledge);
                    if (message.lineage != null && $Object.hasOwnProperty.call(message, "lineage"))
                        $root.coffer.members.v1.Lineage.encode(message.lineage, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                    if (message.changes != null && $Object.hasOwnProperty.call(message, "changes"))
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.changes);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                SiteStep.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.SiteStep();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.kind = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.pledge = reader.stringVerify();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                message.lineage = $root.coffer.members.v1.Lineage.decode(reader, reader.size(), $undefined, _depth + 1, message.lineage);
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                message.changes = reader.stringVerify();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return SiteStep;
            })();

            v1.NodeState = (function() {

                const NodeState = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                NodeState.prototype.lineage = null;

                NodeState.prototype.end = null;

                NodeState.prototype.isLeading = null;

                NodeState.prototype.isPledged = null;

                NodeState.prototype.leaderHeardMsAgo = null;

                NodeState.prototype.othersHeardMsAgo = null;

                NodeState.prototype.rival = null;

                NodeState.create = function(properties) {
                    return new NodeState(properties);
                };

                NodeState.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.lineage != null && $Object.hasOwnProperty.call(message, "lineage"))
                        $root.coffer.members.v1.Lineage.encode(message.lineage, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                    if (message.end != null && $Object.hasOwnProperty.call(message, "end"))
                        $root.coffer.members.v1.LogEnd.encode(message.end, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                    if (message.isLeading != null && $Object.hasOwnProperty.call(message, "isLeading"))
                        writer.uint32(/* id 3, wireType 0 =*/24).bool(message.isLeading);
                    if (message.isPledged != null && $Object.hasOwnProperty.call(message, "isPledged"))
                        writer.uint32(/* id 4, wireType 0 =*/32).bool(message.isPledged);
                    if (message.leaderHeardMsAgo != null && $Object.hasOwnProperty.call(message, "leaderHeardMsAgo"))
                        writer.uint32(/* id 5, wireType 1 =*/41).double(message.leaderHeardMsAgo);
                    if (message.othersHeardMsAgo != null && $Object.hasOwnProperty.call(message, "othersHeardMsAgo"))
                        writer.uint32(/* id 6, wireType 1 =*/49).double(message.othersHeardMsAgo);
                    if (message.rival != null && $Object.hasOwnProperty.call(message, "rival"))
                        $root.coffer.members.v1.Lineage.encode(message.rival, writer.uint32(/* id 7, wireType 2 =*/58).fork(), _depth + 1).ldelim();
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                NodeState.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.NodeState();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.lineage = $root.coffer.members.v1.Lineage.decode(reader, reader.size(), $undefined, _depth + 1, message.lineage);
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.end = $root.coffer.members.v1.LogEnd.decode(reader, reader.size(), $undefined, _depth + 1, message.end);
                                continue;
                            }
                        case 3: {
                                if (wireType !== 0)
                                    break;
                                message.isLeading = reader.bool();
                                continue;
                            }
                        case 4: {
                                if (wireType !== 0)
                                    break;
                                message.isPledged = reader.bool();
                                continue;
                            }
                        case 5: {
                                if (wireType !== 1)
                                    break;
                                message.leaderHeardMsAgo = reader.double();
                                continue;
                            }
                        case 6: {
                                if (wireType !== 1)
                                    break;
                                message.othersHeardMsAgo = reader.double();
                                continue;
                            }
                        case 7: {
                                if (wireType !== 2)
                                    break;
                                message.rival = $root.coffer.members.v1.Lineage.decode(reader, reader.size(), $undefined, _depth + 1, message.rival);
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return NodeState;
            })();

            v1.Lineage = (function() {

                const Lineage = function (properties) {
                    this.replaced = [];
                    this.recoveredFrom = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                Lineage.prototype.clusterId = null;

                Lineage.prototype.lineageId = null;

                Lineage.prototype.replaced = $util.emptyArray;

                Lineage.prototype.proof = null;

                Lineage.prototype.signature = null;

                Lineage.prototype.recoveredFrom = $util.emptyArray;

                Lineage.create = function(properties) {
                    return new Lineage(properties);
                };

                Lineage.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.clusterId != null && $Object.hasOwnProperty.call(message, "clusterId"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.clusterId);
                    if (message.lineageId != null && $Object.hasOwnProperty.call(message, "lineageId"))
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.lineageId);
                    if (message.replaced != null && message.replaced.length)
                        for (let i = 0; i < message.replaced.length; ++i)
                            $root.coffer.members.v1.ReplacedLineage.encode(message.replaced[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                    if (message.proof != null && $Object.hasOwnProperty.call(message, "proof"))
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.proof);
                    if (message.signature != null && $Object.hasOwnProperty.call(message, "signature"))
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.signature);
                    if (message.recoveredFrom != null && message.recoveredFrom.length)
                        for (let i = 0; i < message.recoveredFrom.length; ++i)
                            writer.uint32(/* id 6, wireType 2 =*/50).string(message.recoveredFrom[i]);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                Lineage.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.Lineage();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.clusterId = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.lineageId = reader.stringVerify();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.replaced && message.replaced.length))
                                    message.replaced = [];
                                message.replaced.push($root.coffer.members.v1.ReplacedLineage.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                message.proof = reader.stringVerify();
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                message.signature = reader.stringVerify();
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.recoveredFrom && message.recoveredFrom.length))
                                    message.recoveredFrom = [];
                                message.recoveredFrom.push(reader.stringVerify());
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Lineage;
            })();

            v1.ReplacedLineage = (function() {

                const ReplacedLineage = function (properties) {
                    this.terms = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                ReplacedLineage.prototype.id = null;

                ReplacedLineage.prototype.forkIndex = null;

                ReplacedLineage.prototype.terms = $util.emptyArray;

                ReplacedLineage.prototype.atMs = null;

                ReplacedLineage.prototype.by = null;

                ReplacedLineage.prototype.signature = null;

                ReplacedLineage.create = function(properties) {
                    return new ReplacedLineage(properties);
                };

                ReplacedLineage.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.id != null && $Object.hasOwnProperty.call(message, "id"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.id);
                    if (message.forkIndex != null && $Object.hasOwnProperty.call(message, "forkIndex"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.forkIndex);
                    if (message.terms != null && message.terms.length)
                        for (let i = 0; i < message.terms.length; ++i)
                            $root.coffer.members.v1.LogPlace.encode(message.terms[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                    if (message.atMs != null && $Object.hasOwnProperty.call(message, "atMs"))
                        writer.uint32(/* id 4, wireType 1 =*/33).double(message.atMs);
                    if (message.by != null && $Object.hasOwnProperty.call(message, "by"))
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.by);
                    if (message.signature != null && $Object.hasOwnProperty.call(message, "signature"))
                        writer.uint32(/* id 6, wireType 2 =*/50).string(message.signature);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                ReplacedLineage.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.ReplacedLineage();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.id = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                message.forkIndex = reader.uint64();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.terms && message.terms.length))
                                    message.terms = [];
                                message.terms.push($root.coffer.members.v1.LogPlace.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 4: {
                                if (wireType !== 1)
                                    break;
                                message.atMs = reader.double();
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                message.by = reader.stringVerify();
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                message.signature = reader.stringVerify();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return ReplacedLineage;
            })();

            v1.LogEnd = (function() {

                const LogEnd = function (properties) {
                    this.terms = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                LogEnd.prototype.index = null;

                LogEnd.prototype.term = null;

                LogEnd.prototype.terms = $util.emptyArray;

                LogEnd.create = function(properties) {
                    return new LogEnd(properties);
                };

                LogEnd.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.index != null && $Object.hasOwnProperty.call(message, "index"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.index);
                    if (message.term != null && $Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.term);
                    if (message.terms != null && message.terms.length)
                        for (let i = 0; i < message.terms.length; ++i)
                            $root.coffer.members.v1.LogPlace.encode(message.terms[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                LogEnd.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.LogEnd();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                message.index = reader.uint64();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                message.term = reader.uint64();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.terms && message.terms.length))
                                    message.terms = [];
                                message.terms.push($root.coffer.members.v1.LogPlace.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return LogEnd;
            })();

            v1.LogPlace = (function() {

                const LogPlace = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                LogPlace.prototype.index = null;

                LogPlace.prototype.term = null;

                LogPlace.create = function(properties) {
                    return new LogPlace(properties);
                };

                LogPlace.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.index != null && $Object.hasOwnProperty.call(message, "index"))
                        writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.index);
                    if (message.term != null && $Object.hasOwnProperty.call(message, "term"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.term);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                LogPlace.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.LogPlace();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                message.index = reader.uint64();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                message.term = reader.uint64();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return LogPlace;
            })();

            v1.ArchivePart = (function() {

                const ArchivePart = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                ArchivePart.prototype.file = null;

                ArchivePart.prototype.offset = null;

                ArchivePart.prototype.data = null;

                ArchivePart.create = function(properties) {
                    return new ArchivePart(properties);
                };

                ArchivePart.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.file != null && $Object.hasOwnProperty.call(message, "file"))
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.file);
                    if (message.offset != null && $Object.hasOwnProperty.call(message, "offset"))
                        writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.offset);
                    if (message.data != null && $Object.hasOwnProperty.call(message, "data"))
                        writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.data);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                ArchivePart.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.coffer.members.v1.ArchivePart();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.file = reader.stringVerify();
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                message.offset = reader.uint64();
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                message.data = reader.bytes();
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return ArchivePart;
            })();

            return v1;
        })();

        return members;
    })();

    return coffer;
})();

export {
  $root as default
};
