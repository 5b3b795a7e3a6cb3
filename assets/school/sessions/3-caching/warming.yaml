minutes: 7
lights: [apps, mongo-primary]
title: { en: 'Warming, a few at a time', ar: التسخين على دفعات }
text:
  en: |
    A warmer makes three decisions.

    1. **What to load.** Take the data without which the shop cannot work, such as settings and categories, and the items that are read most. `filter` keeps the elements of a list that pass a test.
    2. **In which order.** The most important items come first, in case warming is cut short. `sort` takes a function that compares two elements, `a` and `b`. A negative result puts `a` first, so `b.total - a.total` sorts from the largest down. With `||`, a second comparison decides when the first gives 0. In a subtraction, `true` counts as 1 and `false` as 0. In a condition, `a || b` means a or b, and `a && b` means both.
    3. **How fast.** Loading one by one takes too long, and loading everything at once is a stampede of your own making.

    The answer to the third is a **worker pool**. You put the work into a list, and start a fixed number of workers. Each takes the next item with `shift()`, finishes it, and comes back until the list is empty.

    ::picture pool

    The example uses this pattern to send receipts for paid orders: express orders first, then the largest, and two at a time.

    ::example receipts

    The unpaid order D was filtered out. The two express orders began first, although A is larger than both. Order E failed, but its worker carried on, because `try` and `catch` are inside the loop. `Promise.all` ended only when both workers had finished, so the counts are complete.

    A warmer has the same shape. Its work is to load an item and to store it, with an `await` for each, and with jitter on every TTL, since all its keys are stored together.
  ar: |
    يتخذ برنامج التسخين ثلاثة قرارات.

    1. **ماذا يحمّل.** خذ البيانات التي لا يعمل المتجر من دونها، كالإعدادات والتصنيفات، والعناصر الأكثر قراءة. وتُبقي `filter` من القائمة العناصر التي تحقق شرطًا.
    2. **بأي ترتيب.** الأهم أولًا، تحسبًا لانقطاع التسخين. تأخذ `sort` دالة تقارن عنصرين، `a` و`b`. والنتيجة السالبة تقدّم `a`، فيرتب `b.total - a.total` من الأكبر إلى الأصغر. ومع `||` تحسم مقارنة ثانية الأمر إذا أعطت الأولى 0. وفي الطرح تُحسب `true` واحدًا و`false` صفرًا. وفي الشرط يعني `a || b` تحقق أحدهما، ويعني `a && b` تحقق كليهما.
    3. **بأي سرعة.** التحميل واحدًا بعد آخر بطيء جدًا، وتحميل كل شيء معًا تدافع تصنعه بيدك.

    وحل المسألة الثالثة هو **worker pool**. تضع العمل في قائمة، وتشغّل عددًا ثابتًا من الـ workers. يأخذ كل منها العنصر التالي بـ `shift()`، وينجزه، ثم يعود إلى القائمة حتى تفرغ.

    ::picture pool

    يستخدم المثال هذا النمط لإرسال إيصالات طلبات الشراء المدفوعة: المستعجلة أولًا، ثم الأكبر قيمة، واثنان في كل مرة.

    ::example receipts

    استُبعد الطلب D لأنه غير مدفوع. وبدأ الطلبان المستعجلان أولًا، مع أن A أكبر منهما. وفشل الطلب E، لكن الـ worker واصل عمله، لأن `try` و`catch` داخل الحلقة. ولم تنتهِ `Promise.all` إلا بعد أن فرغ كلا الـ workers، فالأعداد كاملة.

    ولبرنامج التسخين الشكل نفسه. عمله أن يحمّل العنصر ثم يحفظه، مع `await` لكل منهما، ومع jitter في كل مدة TTL، لأن مفاتيحه كلها تُخزَّن معًا.
mistake:
  en: |
    Writing `await Promise.all(items.map(load))`. It looks tidy, but it starts every load at the same moment, and the first failure rejects the whole.
  ar: |
    كتابة `await Promise.all(items.map(load))`. يبدو السطر أنيقًا، لكنه يبدأ كل عمليات التحميل في لحظة واحدة، وأول فشل يُفشل المجموع.
slides:
  - picture: pool
    say:
      en: '**Warming** loads the most important values before the visitors come. A **worker pool** keeps it from overloading the database.'
      ar: يحمّل **التسخين** أهم القيم قبل وصول الزوار. ويمنعه الـ **worker pool** من إرهاق قاعدة البيانات.
  - example: receipts
    title: { en: 'Filter, sort, and two at a time', ar: رشّح ورتّب ونفّذ اثنين معًا }
    say:
      en: Each worker takes the next item until the list is empty.
      ar: يأخذ كل عامل العنصر التالي حتى تفرغ القائمة.
notes:
  en: |
    Let the class write down the order of the four paid orders before you run the example: C, B, A, E. Ask whether two workers can take the same order. They cannot, because there is no await between checking the list and taking from it. The exercise on warming is for after class.
  ar: |
    دع المتدربين يكتبون ترتيب الطلبات المدفوعة الأربعة قبل تنفيذ المثال: C ثم B ثم A ثم E. اسأل: هل يمكن أن يأخذ اثنان من الـ workers الطلب نفسه؟ لا، إذ لا انتظار بين فحص القائمة والأخذ منها. وتمرين التسخين متروك لما بعد الدرس.
pictures:
  pool:
    caption:
      {
        en: 'With two workers, no more than two jobs ever run at once.',
        ar: مع اثنين من الـ workers لا تجري أكثر من مهمتين في وقت واحد.,
      }
    bars:
      - { label: worker 1, parts: [{ size: 3, say: C, tone: good }, { size: 2, say: E, tone: bad }] }
      - { label: worker 2, parts: [{ size: 2, say: B, tone: good }, { size: 4, say: A, tone: good }] }
examples:
  receipts:
    js: |
      const orders = [
        { id: 'A', paid: true, express: false, total: 900 },
        { id: 'B', paid: true, express: true, total: 40 },
        { id: 'C', paid: true, express: true, total: 75 },
        { id: 'D', paid: false, express: true, total: 500 },
        { id: 'E', paid: true, express: false, total: 20 },
      ];
      async function send(order) {
        console.log('sending', order.id);
        await sleep(30);
        if (order.id === 'E') throw new Error('no such address');
      }

      const waiting = orders
        .filter((order) => order.paid)
        .sort((a, b) => b.express - a.express || b.total - a.total);
      const counts = { sent: 0, bounced: 0 };

      async function worker() {
        while (waiting.length > 0) {
          const order = waiting.shift();
          try {
            await send(order);
            counts.sent += 1;
          } catch {
            counts.bounced += 1;
          }
        }
      }
      await Promise.all([worker(), worker()]);
      console.log(counts);
    expect: ['sending C\nsending B\nsending A\nsending E', 'sent: 3, bounced: 1']
