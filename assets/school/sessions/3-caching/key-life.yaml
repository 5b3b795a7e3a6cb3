lights: [redis-primaries]
title: { en: The name and the life of a key, ar: اسم المفتاح وعمره }
text:
  en: |
    All applications that use one Redis share its names. If the shop and the billing system both cache `product:42` in different formats, each breaks the other. Begin every key with the name of its application, as in `shop:product:42`.

    `TTL` tells you how a key will end. It returns the seconds that are left, `-1` for a key without an expiry, and `-2` if there is no such key. When a value has been wrong for days, this is the first thing to check.

    ::example lost-ttl

    The update with `KEEPTTL` leaves the expiry alone. The plain `SET` replaces the key together with its expiry, so the key would now stay for ever. `EXPIRE` gives it a TTL again.

    Reading a key does not extend its life. If a session should end after 30 minutes without activity, set its TTL to 30 minutes again at each request.

    ::picture sliding

    A program can crash between any two commands. A rate limiter that sends `INCR` and then `EXPIRE` can leave a counter without a TTL, and that client is then blocked for good. Make the two one step with a **Lua script**, which Redis runs as a whole.

    ::example limiter

    The script counts, and sets the expiry when it has created the key. The `1` after the script says that one key name follows.
  ar: |
    كل التطبيقات التي تستخدم خادم Redis واحدًا تتشارك أسماءه. فإذا حفظ المتجر ونظام الفوترة كلاهما `product:42` بصيغتين مختلفتين أفسد كل منهما عمل الآخر. ابدأ كل مفتاح باسم تطبيقه، مثل `shop:product:42`.

    يخبرك `TTL` كيف سينتهي المفتاح. فهو يعيد الثواني الباقية، أو `-1` لمفتاح بلا مدة صلاحية، أو `-2` إن لم يكن المفتاح موجودًا. وإذا بقيت قيمة خاطئة أيامًا فهذا أول ما تفحصه.

    ::example lost-ttl

    التحديث مع `KEEPTTL` لا يمس مدة الصلاحية. أما `SET` وحده فيستبدل المفتاح ومدته معًا، فيصير المفتاح باقيًا إلى الأبد. ويعطيه `EXPIRE` مدة من جديد.

    قراءة المفتاح لا تمدّ عمره. فإن أردت أن تنتهي جلسة المستخدم بعد 30 دقيقة بلا نشاط فاضبط مدتها على 30 دقيقة من جديد مع كل طلب.

    ::picture sliding

    قد يتعطل البرنامج بين أي أمرين. فمحدِّد الطلبات الذي يرسل `INCR` ثم `EXPIRE` قد يترك عدّادًا بلا TTL، فيبقى ذلك العميل محظورًا دائمًا. اجعل الأمرين خطوة واحدة في **سكربت Lua**، فإن Redis ينفّذه كاملًا دون مقاطعة.

    ::example limiter

    يزيد السكربت العدّاد، ويضبط مدته إذا كان هو من أنشأ المفتاح. والرقم `1` بعد السكربت يعني أن بعده اسم مفتاح واحد.
mistake:
  en: |
    Storing a key with `EX` in one place and updating it with a plain `SET` in another. The first update silently removes the TTL.
  ar: |
    تخزين مفتاح مع `EX` في موضع، وتحديثه بأمر `SET` وحده في موضع آخر. يزيل أول تحديث مدة TTL دون أي تنبيه.
pictures:
  sliding:
    caption: { en: Each request gives the session another 30 minutes., ar: يمنح كل طلب الجلسة 30 دقيقة جديدة. }
    bars:
      - { label: { en: Login, ar: تسجيل الدخول }, parts: [{ size: 30, say: EX 1800, tone: muted }] }
      - {
          label: { en: After 20 minutes, ar: بعد 20 دقيقة },
          parts: [{ size: 20 }, { size: 30, say: EXPIRE 1800, tone: muted }],
        }
      - {
          label: { en: After 35 minutes, ar: بعد 35 دقيقة },
          parts: [{ size: 35 }, { size: 30, say: EXPIRE 1800, tone: good }],
        }
examples:
  lost-ttl:
    redis: |
      SET lesson:price 10 EX 300
      SET lesson:price 11 KEEPTTL
      TTL lesson:price
      SET lesson:price 12
      TTL lesson:price
      EXPIRE lesson:price 60
    expect: ['\(integer\) (300|29\d)', '\(integer\) -1']
  limiter:
    js: |
      const script = `
        local count = redis.call('INCR', KEYS[1])
        if count == 1 then redis.call('EXPIRE', KEYS[1], 60) end
        return count`;

      await redis.del('lesson:limit');
      console.log('count', await redis.eval(script, 1, 'lesson:limit'));
      console.log('count', await redis.eval(script, 1, 'lesson:limit'));
      console.log('seconds left', await redis.ttl('lesson:limit'));
    expect: ['count 1\ncount 2', 'seconds left (60|5\d)']
