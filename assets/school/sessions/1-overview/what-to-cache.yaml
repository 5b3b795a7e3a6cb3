minutes: 8
lights: [apps, redis-primaries]
title: { en: What belongs in a cache, ar: ما يصلح للـ cache }
text:
  en: |
    In the request that you just followed, the application did all the work: it asked the cache, read the database after a miss, and stored the copy. This pattern is called **cache-aside**, because the cache stands beside the database and never talks to it.

    A copy pays off when it is read many times before the original changes. The list of categories, which appears on every page and changes once a month, is ideal. A value that changes constantly, or that is seldom read, gains nothing. A cache may also drop any entry at any time, so it must never hold the only copy of something that matters, such as a paid order.

    The two levels serve different purposes. L1 needs no network, but only one server sees it, and a restart empties it. L2 costs a trip over the network, but what one server has loaded, all the others find there.

    ::picture shared

    Anything that the servers must agree on therefore belongs in Redis. One example is the **session**, which records who is logged in. If it lives in the memory of one server, the visitor is logged out whenever the load balancer picks another. A second example is a **rate limit**, which caps the requests of one client. The JavaScript program below, which you need not follow line by line yet, sends 40 requests through four servers with a limit of 5. `INCR` adds one to a number in Redis and returns the result.

    ::example shared-limit

    When each server counts by itself, each grants the full limit, and 20 requests get through. With one counter in Redis, exactly 5 do.
  ar: |
    في الطلب الذي تتبعته قام التطبيق بالعمل كله: سأل الـ cache، وقرأ من قاعدة البيانات حين لم يجد نسخة، ثم حفظ النسخة. يسمّى هذا النمط **cache-aside**، لأن الـ cache يقف بجانب قاعدة البيانات ولا يتصل بها أبدًا.

    تنفع النسخة إذا قُرئت مرات كثيرة قبل أن يتغير الأصل. وخير مثال قائمة التصنيفات التي تظهر في كل صفحة وتتغير مرة في الشهر. أما القيمة التي تتغير باستمرار، أو التي تندر قراءتها، فلا تستفيد. وقد يحذف الـ cache أي عنصر في أي وقت، فلا يجوز أن تكون فيه النسخة الوحيدة من شيء مهم، كطلب شراء مدفوع.

    ولكل من المستويين غرضه. لا يحتاج L1 إلى الشبكة، لكن لا يراه إلا خادم واحد، ويفرغ عند إعادة التشغيل. أما L2 فيكلّف رحلة عبر الشبكة، لكن ما يحمّله خادم واحد تجده فيه بقية الخوادم.

    ::picture shared

    لذلك يوضع في Redis كل ما يجب أن تتفق عليه الخوادم. من ذلك **جلسة المستخدم** التي تبيّن من سجّل دخوله، فلو بقيت في ذاكرة خادم واحد لخرج الزائر من حسابه كلما اختار الـ load balancer خادمًا آخر. ومن ذلك **حد الطلبات** (rate limit) الذي يقيّد طلبات العميل الواحد. البرنامج التالي مكتوب بلغة JavaScript، ولا يلزمك الآن فهم كل سطر فيه. وهو يرسل 40 طلبًا عبر أربعة خوادم، والحد 5 طلبات. ويزيد الأمر `INCR` رقمًا في Redis بواحد ويعيد الناتج.

    ::example shared-limit

    حين يعدّ كل خادم وحده يمنح كل منها الحد كاملًا، فيمر 20 طلبًا. ومع عدّاد واحد في Redis تمر 5 طلبات فقط.
mistake:
  en: |
    Testing with one application server. Sessions and counters in its memory work perfectly until the day on which a second server is added.
  ar: |
    الاختبار بخادم تطبيق واحد. تعمل الجلسات والعدّادات في ذاكرته بلا مشكلة إلى اليوم الذي يُضاف فيه خادم ثانٍ.
slides:
  - picture: shared
    say:
      en: Cache what is read often and changes seldom. A cache may drop any entry, so it never holds the only copy.
      ar: ضع في الـ cache ما تكثر قراءته ويندر تغيّره. وقد يُسقط أي قيمة، فلا تضع فيه النسخة الوحيدة.
  - example: shared-limit
    title: { en: What servers must agree on, ar: ما يجب أن تتفق عليه الخوادم }
    say:
      en: Sessions and rate limits belong in Redis. With four servers and a limit of 5, how many requests get through?
      ar: مكان الجلسات وحدود الطلبات هو Redis. مع أربعة خوادم وحدّ قدره 5، كم طلبًا يمر؟
notes:
  en: |
    Name four things and let the class place each: the list of countries (L1 and L2), a session (Redis), a payment (MongoDB), a report that one person opens once a year (no cache). Then ask how many requests four servers let through if each counts up to 100. The answer is 400.
  ar: |
    اذكر أربعة أشياء ودع المتدربين يحددون مكان كل منها: قائمة الدول (في المستويين)، وجلسة مستخدم (في Redis)، وعملية دفع (في MongoDB)، وتقرير يفتحه شخص واحد مرة في السنة (بلا cache). ثم اسأل: كم طلبًا تمرّر أربعة خوادم إذا عدّ كل منها حتى 100؟ تمرّر 400.
pictures:
  shared:
    caption: { en: 'Each server has its own L1, and all share L2.', ar: لكل خادم L1 خاص به، وتتشارك كلها L2. }
    boxes:
      rows:
        - { a: 'app-1: L1', b: 'app-2: L1', c: 'app-3: L1', d: 'app-4: L1' }
        - { redis: { say: 'Redis: L2', tone: good } }
      arrows: [{ from: a, to: redis }, { from: b, to: redis }, { from: c, to: redis }, { from: d, to: redis }]
examples:
  shared-limit:
    js: |
      const LIMIT = 5;
      const ownCounts = [0, 0, 0, 0];
      const allowed = { ownCounters: 0, sharedCounter: 0 };
      await redis.set('lesson:requests', 0, 'EX', 60);

      for (let request = 0; request < 40; request += 1) {
        const server = request % 4;
        ownCounts[server] += 1;
        if (ownCounts[server] <= LIMIT) allowed.ownCounters += 1;
        if ((await redis.incr('lesson:requests')) <= LIMIT) allowed.sharedCounter += 1;
      }
      console.log(allowed);
    expect: ['ownCounters: 20, sharedCounter: 5']
